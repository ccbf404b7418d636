using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Receipts;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Tests.SecureAggregation;
using FedActors.Security.Keys;
using FedActors.Security.Paillier;

#pragma warning disable CS0618 // These tests call the obsolete adapters.

namespace FedActors.Core.Tests.Clients;

/// <summary>Uses the public types as a program written for release 99b30b6 does.</summary>
public sealed class ReleasedMemberTests : ClientMachineCase
{
    private static readonly SecAggOptions Masks = new() { Dimension = 2, DropoutRate = 0.25, CorruptionRate = 0 };

    [Theory]
    [InlineData(4, "accept 1.1.0")]
    [InlineData(10, "decline 1.1.0: policy: cohort-min")]
    public void A_client_applies_the_policy_that_it_was_constructed_with(int cohortMin, string answer)
    {
        var policy = new SitePolicy { Runs = ["*"], CohortMin = cohortMin };
        var machine = new ClientMachine(new ClientId(0), 100, new ClientOptions())
        {
            Policy = policy, Memory = new SiteMemory(() => new DateOnly(2026, 1, 1)), Dimension = 2,
        };
        var task = TaskOf(1) with { Terms = new RunTerms("run", 5, 5, null, ReceiptDemand.Off) };

        Assert.Contains(answer, Lines(Drive(machine, new ClientInput.FromAggregator(task))));
        Assert.Same(policy, machine.Policy);
        Assert.Equal(cohortMin == 4, machine.Memory!.Find("run") is not null);
        Assert.Throws<InvalidOperationException>(() => machine.Policy = null);
    }

    [Fact]
    public void A_client_with_an_identity_masks_its_update()
    {
        using var sites = new LocalSites();
        var machine = new ClientMachine(new ClientId(0), 100, new ClientOptions())
        {
            Secrets = new SeededSecrets(1, 0, 0), Trust = sites.Of(new ClientId(0)),
        };
        MaskedTask masked = Masks.TaskFor("run", new RoundNumber(1), 1, TaskOf(1).Model, 4, 2, 1, null);
        var shares = new ShareInbox(default, []);

        MaskingOrder order = Drive(
            machine,
            new ClientInput.FromAggregator(TaskOf(1) with { Local = new LocalTraining { ClipNorm = 1 }, Masked = masked }),
            new ClientInput.Fetched(KeyOf(1), TaskOf(1).Model, Model),
            new ClientInput.Trained(KeyOf(1), Update),
            new ClientInput.FromAggregator(new ClientMessage.Secure(KeyOf(1), new SecAggAsk.Mask(shares))))
            .OfType<ClientEffect.Mask>().Single().Order;

        (_, long weight, CohortClient client, _, _, _) = order;
        Assert.Equal((100, client, shares, masked), (weight, order.Client, order.Inbox, order.Task));
        Assert.Same(machine.Secrets, order.Secrets);
    }

    [Fact]
    public void The_planning_methods_give_the_results_of_their_replacements()
    {
        var privacy = new ClientPrivacy
        {
            PopulationSize = 100, NoiseMultiplier = 2, EpsilonMax = 8, Delta = 1e-3, Accountant = AccountantKind.Rdp,
        };

        Assert.Equal(PrivacyPlanning.Calibrated(privacy, 10, 3), privacy.Calibrated(10, 3));
        Assert.Equal(PrivacyPlanning.ForRound(privacy, 0.5, 10), privacy.ForRound(0.5, 10));
        Assert.Equal(privacy.NoiseMultiplier, privacy.SumMultiplier(10));
        Assert.Equal(6, Masks.SurvivorsOf(8, 2));
        Assert.Null(Masks.ValidateFor(4, 2, 1, null));
        Assert.NotNull(Masks.ValidateFor(2, 1, 1, null));
    }

    [Fact]
    public void A_public_key_encrypts_and_throws_its_own_exceptions()
    {
        var secrets = new SeededSecrets(1, 0, 0);
        PaillierKey key = PaillierKeyTests.Key;

        Assert.Equal(7, key.Decrypt(key.Public.Encrypt(7, secrets)));
        Assert.Throws<ArgumentOutOfRangeException>(() => key.Public.Encrypt(-1, secrets));
    }

    [Fact]
    public void A_report_store_that_knows_no_best_round_receives_reports()
    {
        ICentreReports reports = new Reports();

        reports.Keep("run", new ClientId(3), null!, bestRound: 2);

        Assert.Equal(new ClientId(3), Assert.Single(reports.Of("run")).Client);
    }

    private static List<ClientEffect> Drive(ClientMachine machine, params ClientInput[] inputs)
    {
        List<ClientEffect> effects = [];
        Array.ForEach(inputs, input => machine.Step(input, effects));
        return effects;
    }

    private sealed class Reports : ICentreReports
    {
        private readonly List<(ClientId, CentreReport)> _kept = [];

        public void Keep(string runId, ClientId client, CentreReport report) => _kept.Add((client, report));

        public IReadOnlyList<(ClientId Client, CentreReport Report)> Of(string runId) => _kept;
    }
}
