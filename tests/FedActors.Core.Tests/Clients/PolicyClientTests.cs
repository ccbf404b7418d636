using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Receipts;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Tests.Rounds;
using FedActors.Core.Vectors;
using FedActors.Security.Keys;

namespace FedActors.Core.Tests.Clients;

public sealed class PolicyClientTests : IDisposable
{
    private static readonly RunTerms Terms = new("mnist-1", 5, 4, null, ReceiptDemand.Off);

    private readonly LocalSites _sites = new();
    private SiteMemory _memory = new(() => new DateOnly(2026, 11, 23));
    private ClientMachine _machine;

    public PolicyClientTests() => _machine = Machine(null);

    [Fact]
    public void A_refused_task_is_declined_by_the_rule_alone_before_anything_is_fetched()
    {
        _machine = Machine(new SitePolicy { Runs = ["*"], CohortMin = 10 });

        List<ClientEffect> effects = Ask(1);

        Assert.Equal("policy: cohort-min", Sent<AggregatorMessage.TaskDeclined>(effects).Reason);
        Assert.Contains("this site allows 10 or more", Assert.Single(effects.OfType<ClientEffect.Report>()).Message, StringComparison.Ordinal);
        Assert.Empty(effects.OfType<ClientEffect.Fetch>());
        Assert.Equal(ClientPhase.Idle, _machine.Phase);
        Assert.Null(_memory.Find("mnist-1"));
        Assert.Equal("policy: cohort-min", Sent<AggregatorMessage.TaskDeclined>(Ask(1)).Reason);
    }

    [Fact]
    public void The_next_run_that_keeps_the_rules_is_taken()
    {
        _machine = Machine(new SitePolicy { Runs = ["mnist-2"] });
        Ask(1);

        List<ClientEffect> effects = Ask(2, terms: Terms with { RunId = "mnist-2" });

        Assert.Equal(2, Sent<AggregatorMessage.TaskAccepted>(effects).Key.Round.Value);
        Assert.Single(effects.OfType<ClientEffect.Fetch>());
    }

    [Fact]
    public void The_rounds_of_a_day_are_used_up()
    {
        _machine = Machine(new SitePolicy { Runs = ["*"], RoundsPerDay = 2 });

        Sent<AggregatorMessage.TaskAccepted>(Ask(1));
        Sent<AggregatorMessage.TaskAccepted>(Ask(1, attempt: 2));
        Sent<AggregatorMessage.TaskAccepted>(Ask(2));
        Assert.Equal("policy: rounds-per-day", Sent<AggregatorMessage.TaskDeclined>(Ask(3)).Reason);
    }

    [Fact]
    public void A_round_that_was_seen_committed_is_not_trained_again_not_even_in_the_next_life()
    {
        Ask(1);
        Tell(new ClientMessage.RoundCommitted(new RoundNumber(1)));
        _machine = Machine(null);

        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(Ask(1)).Reason);
        Sent<AggregatorMessage.TaskAccepted>(Ask(1, terms: Terms with { RunId = "another" }));
        Sent<AggregatorMessage.TaskAccepted>(Ask(2));
    }

    [Fact]
    public void The_next_round_starts_from_the_model_that_was_committed()
    {
        Ask(1);
        Tell(new ClientMessage.RoundCommitted(new RoundNumber(1), Samples.Digest("next")));

        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(Ask(2)).Reason);
        Sent<AggregatorMessage.TaskAccepted>(Ask(2, model: "next"));
    }

    [Fact]
    public void An_aggregator_that_tells_two_stories_gets_no_more_of_this_site()
    {
        Ask(1);
        Assert.Empty(Tell(Commit(1, "one", "start")).OfType<ClientEffect.Report>());
        Assert.Empty(Tell(Commit(1, "one", "start")).OfType<ClientEffect.Report>());
        Sent<AggregatorMessage.TaskAccepted>(Ask(2));
        Assert.Contains("but the record of round 1 has the hash", Assert.Single(Tell(Commit(2, "two", "other")).OfType<ClientEffect.Report>()).Message, StringComparison.Ordinal);

        // After a restart, the client also refuses a later round that builds on the same chain.
        _machine = Machine(null);
        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(Ask(3)).Reason);
        Sent<AggregatorMessage.TaskAccepted>(Ask(3, terms: Terms with { RunId = "another" }));
    }

    [Fact]
    public void A_model_that_the_last_record_does_not_name_is_not_trained()
    {
        var link = new RecordLink(default, Samples.Digest("body"));
        Ask(1);
        Tell(new ClientMessage.RoundCommitted(new RoundNumber(1), null, link.HashOf("mnist-1", new RoundNumber(1), Samples.Digest("next")), default(Sha256Digest)));

        List<ClientEffect> effects = Ask(2, model: "other", after: link);

        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(effects).Reason);
        Assert.Contains("Round 1 was reported first with record", effects.OfType<ClientEffect.Report>().First().Message, StringComparison.Ordinal);
        _memory = new SiteMemory(() => new DateOnly(2026, 11, 23));
        _machine = Machine(null);
        Sent<AggregatorMessage.TaskAccepted>(Ask(2, model: "next", after: link));
    }

    [Fact]
    public void Tasks_alone_hold_an_aggregator_to_one_chain()
    {
        var first = new RecordLink(default, Samples.Digest("one"));
        Sent<AggregatorMessage.TaskAccepted>(Ask(2, after: first));
        var second = new RecordLink(first.HashOf("mnist-1", new RoundNumber(1), Samples.Digest("model")), Samples.Digest("two"));
        Sent<AggregatorMessage.TaskAccepted>(Ask(3, after: second));

        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(Ask(4, after: second)).Reason);
    }

    [Fact]
    public void A_task_without_a_record_is_refused_once_tasks_had_one()
    {
        Sent<AggregatorMessage.TaskAccepted>(Ask(2));
        Sent<AggregatorMessage.TaskAccepted>(Ask(3, after: new RecordLink(default, default)));

        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(Ask(4)).Reason);
    }

    [Fact]
    public void A_round_that_is_asked_again_starts_from_the_same_model()
    {
        Sent<AggregatorMessage.TaskAccepted>(Ask(2));
        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(Ask(2, attempt: 2, model: "other")).Reason);
    }

    [Fact]
    public void A_receipt_tells_of_a_commit_that_was_kept_from_this_site()
    {
        CountersignedReceipt receipt = ReceiptOf(Offer(1, Terms with { Receipts = ReceiptDemand.Required }), "record");
        Assert.Empty(Tell(new ClientMessage.Receipted(receipt)).OfType<ClientEffect.Report>());
        Assert.Equal("policy: chain", Sent<AggregatorMessage.TaskDeclined>(Ask(1)).Reason);
        Assert.Contains("was reported first with record", Assert.Single(Tell(Commit(1, "another", "start")).OfType<ClientEffect.Report>()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_leaves_beside_the_update_is_what_the_policy_names()
    {
        _machine = Machine(new SitePolicy { Runs = ["*"], Metrics = new MetricsPolicy { Allowed = SiteMetrics.Steps } });

        Assert.Equal(1, Sent<AggregatorMessage.Hello>(Step(new ClientInput.Start())).Examples);
        UpdateNote note = Offer();

        Assert.Equal((1L, 12, null), (note.Examples, note.Steps, note.TrainLoss));
    }

    [Fact]
    public void Nothing_measured_leaves_where_the_run_promises_privacy()
    {
        UpdateNote open = Offer(), hidden = Offer(2, Terms with { Privacy = new PrivacyTerms(PrivacyUnit.Client, PrivacyMechanism.Central, 1, 2, 8, 1e-3, 100) });

        Assert.Equal((0.5, new SiteScore(ModelMeasure.Auc, 0.75)), (open.TrainLoss, open.Score));
        Assert.Equal(new UpdateNote(open.Body, 100, 12, null, null, null), hidden);
    }

    [Fact]
    public void What_a_private_round_costs_this_site_is_noted_before_its_update_leaves_and_once()
    {
        RunTerms terms = Terms with { Privacy = new PrivacyTerms(PrivacyUnit.Client, PrivacyMechanism.Central, 1, 2, 8, 1e-3, 100) };
        Offer(1, terms);
        Assert.Equal(0.25, _memory.Spent.InverseSquares);
        Tell(new ClientMessage.Answer(KeyOf(1), UpdateAnswer.BodyMissing));
        Assert.Equal(0.25, _memory.Spent.InverseSquares);

        // A new session may have a different aggregator, which draws new noise.
        Step(new ClientInput.Connected());
        Assert.Equal(0.5, _memory.Spent.InverseSquares);
        Offer(2);
        Assert.Equal(0.5, _memory.Spent.InverseSquares);
    }

    [Fact]
    public void A_site_that_has_spent_its_bound_takes_no_more_private_rounds_of_any_run()
    {
        RunTerms terms = Terms with { Privacy = new PrivacyTerms(PrivacyUnit.Client, PrivacyMechanism.Central, 1, 1, 8, 1e-3, 100) };
        _machine = Machine(new SitePolicy { Runs = ["*"], TotalEpsilonMax = 5 });
        Offer(1, terms);

        Assert.Equal("policy: total-epsilon-max", Sent<AggregatorMessage.TaskDeclined>(Ask(1, terms: terms with { RunId = "another" })).Reason);
    }

    [Fact]
    public void An_offer_is_sealed_where_the_run_keeps_receipts_and_each_offer_of_it_alike()
    {
        Assert.Null(Offer().Seal);

        UpdateNote note = Offer(2, Terms with { Receipts = ReceiptDemand.Accepted });
        Assert.Null(new SignedReceipt(note.Seal!.ReceiptOf("mnist-1", KeyOf(2), new ClientId(4), note), note.Seal).Validate(_sites.OpenBook()));
        Assert.Equal(Samples.Digest("model"), note.Seal.Model);
        Assert.Equal(note, Sent<AggregatorMessage.UpdateReady>(Step(new ClientInput.TimerDue(ClientTimer.Retry))).Note);
    }

    [Fact]
    public void A_receipt_is_kept_if_it_is_ours_and_proved()
    {
        UpdateNote note = Offer(1, Terms with { Receipts = ReceiptDemand.Required });
        CountersignedReceipt receipt = ReceiptOf(note, "record");

        Assert.Equal(receipt, Assert.Single(Tell(new ClientMessage.Receipted(receipt)).OfType<ClientEffect.KeepReceipt>()).Receipt);
        Assert.Empty(Tell(new ClientMessage.Receipted(receipt with { Root = Samples.Digest("other") })).OfType<ClientEffect.KeepReceipt>());
        var others = receipt.Signed with { Receipt = receipt.Signed.Receipt with { Client = new ClientId(5) } };
        CountersignedReceipt foreign = new RoundReceipts([others]).Countersign(new RoundNumber(1), Samples.Digest("record"), _sites.Of(new ClientId(99)))[0];
        Assert.Single(Tell(new ClientMessage.Receipted(foreign)).OfType<ClientEffect.Report>());
    }

    public void Dispose() => _sites.Dispose();

    private static ClientMessage.RoundCommitted Commit(int round, string record, string previous) =>
        new(new RoundNumber(round), null, Samples.Digest(record), Samples.Digest(previous));

    private CountersignedReceipt ReceiptOf(UpdateNote note, string record)
    {
        var signed = new SignedReceipt(note.Seal!.ReceiptOf("mnist-1", KeyOf(1), new ClientId(4), note), note.Seal);
        return new RoundReceipts([signed]).Countersign(new RoundNumber(1), Samples.Digest(record), _sites.Of(new ClientId(99)))[0];
    }

    private static TaskKey KeyOf(int round, int attempt = 1) => new(new RoundNumber(round), attempt, 0);

    private static T Sent<T>(List<ClientEffect> effects)
        where T : AggregatorMessage => Assert.Single(effects.OfType<ClientEffect.Send>().Select(send => send.Message).OfType<T>());

    private ClientMachine Machine(SitePolicy? policy) => new SiteSecurity
    {
        Policy = policy,
        Memory = _memory,
        Secrets = new SeededSecrets(1, 1, 4),
        Trust = _sites.Of(new ClientId(4)),
    }.CreateClient(new ClientId(4), 100, new ClientOptions());

    private UpdateNote Offer(int round = 1, RunTerms? terms = null)
    {
        Ask(round, terms: terms);
        Step(new ClientInput.Fetched(KeyOf(round), Samples.Digest("model"), new ModelVector(ModelShape.Flat(2))));
        Step(new ClientInput.Trained(KeyOf(round), new LocalUpdate.Ready([1, 2], new UpdateNote(Samples.Digest("body"), 100, 12, 0.5, null, null, Score: new SiteScore(ModelMeasure.Auc, 0.75)))));
        return Sent<AggregatorMessage.UpdateReady>(Step(new ClientInput.Uploaded(KeyOf(round)))).Note;
    }

    private List<ClientEffect> Ask(int round, int attempt = 1, string model = "model", RunTerms? terms = null, RecordLink? after = null) => Tell(new ClientMessage.TrainTask(
        KeyOf(round, attempt), Samples.Digest(model), 7, new LocalTraining(), TimeSpan.FromSeconds(60), Terms: terms ?? Terms) { After = after });

    private List<ClientEffect> Tell(ClientMessage message) => Step(new ClientInput.FromAggregator(message));

    private List<ClientEffect> Step(ClientInput input)
    {
        var effects = new List<ClientEffect>();
        _machine.Step(input, effects);
        return effects;
    }
}
