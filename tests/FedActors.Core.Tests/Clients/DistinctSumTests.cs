using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Tests.Rounds;
using FedActors.Security.Keys;

namespace FedActors.Core.Tests.Clients;

/// <summary>Four real clients decide whether a sum is new. The test plays the seed node.</summary>
public sealed class DistinctSumTests : ClientMachineCase, IDisposable
{
    private static readonly int[] All = [0, 1, 2, 3];

    private readonly LocalSites _sites = new();
    private readonly SiteMemory[] _memories = [.. All.Select(_ => new SiteMemory(() => default))];
    private byte[][] _tags = [];
    private int _runs;

    public void Dispose() => _sites.Dispose();

    [Theory]
    [InlineData(SecAggKind.SecaggPlus)]
    [InlineData(SecAggKind.Paillier)]
    internal void The_same_sum_counts_once(SecAggKind kind) =>
        Assert.Equal([4, 4, 4], Enumerable.Range(0, 3).Select(_ => CountHelpers(new() { Kind = kind })).ToArray());

    [Theory]
    [InlineData("another site's update")]
    [InlineData("fewer sites")]
    [InlineData("another task")]
    [InlineData("another ring")]
    [InlineData("no tags")]
    [InlineData("tags of the last attempt")]
    public void Any_other_sum_counts_and_cannot_pass_for_a_repetition(string difference)
    {
        CountHelpers(new());
        (OpenedSum first, byte[][] earlier) = (Assert.Single(_memories[0].Sums), _tags);
        Sum other = difference switch
        {
            "another site's update" => new() { LastUpdate = "other" },
            "fewer sites" => new() { Survivors = [0, 1, 2] },
            "another task" => new() { Epochs = 2 },
            "another ring" => new() { Bound = 2 },
            "no tags" => new() { PassTags = _ => null },
            _ => new() { PassTags = _ => earlier },
        };

        // Even sites below their limit refuse, because a site at its limit relies on them.
        Assert.Equal(0, CountHelpers(other with { Repeats = first }));
        Assert.Equal(other.Survivors.Length, CountHelpers(other));
        Assert.Equal(0, CountHelpers(new() { LastUpdate = "third" }));
        Assert.Equal(0, CountHelpers(new() { LastUpdate = "third", Repeats = first }));
        Assert.Equal(4, CountHelpers(new() { Repeats = first }));
    }

    [Fact]
    public void Equal_updates_of_different_sites_have_different_tags()
    {
        CountHelpers(new());

        Assert.Equal(4, _tags.Select(tag => Convert.ToHexString(tag, 0, 32)).Distinct().Count());
    }

    [Fact]
    public void The_announced_sum_is_bound_to_the_keys()
    {
        CountHelpers(new());

        Assert.NotEqual(Plan(new()).Setting.Digest(), Plan(new() { Repeats = _memories[0].Sums[0] }).Setting.Digest());
    }

    /// <summary>Performs a client's work at once, and returns what it sends.</summary>
    private static List<AggregatorMessage> Drive(ClientMachine client, ClientInput input, string update)
    {
        List<ClientEffect> effects = [];
        client.Step(input, effects);
        return [.. effects.SelectMany(effect => effect switch
        {
            ClientEffect.Send send => [send.Message],
            ClientEffect.Fetch fetch => Next(new ClientInput.Fetched(fetch.Key, fetch.Model, Model)),
            ClientEffect.Train train => Next(new ClientInput.Trained(train.Key, new([0.1f, 0.2f], Samples.Note(update, 100)))),
            ClientEffect.Mask mask => Next(new ClientInput.Masked(mask.Key, mask.Order.Run(out _)!)),
            ClientEffect.AnswerStage stage => Next(new ClientInput.Answered(stage.Order, stage.Order.Run(out _), null)),
            ClientEffect.Upload upload => Next(new ClientInput.Uploaded(upload.Key)),
            _ => [],
        })];

        List<AggregatorMessage> Next(ClientInput result) => Drive(client, result, update);
    }

    private static T[] Pick<T>(IEnumerable<AggregatorMessage> sent) =>
        [.. sent.OfType<AggregatorMessage.Secured>().Select(secured => secured.Reply).OfType<T>()];

    private MaskedTask Plan(Sum sum)
    {
        var options = new SecAggOptions { Kind = sum.Kind, Dimension = 2, DropoutRate = 0.25, CorruptionRate = 0 };
        MaskedTask task = MaskPlanning.TaskFor(
            options, $"run-{_runs}", new RoundNumber(2), 1, Samples.Digest("model"), 4, 2, sum.Bound, null);
        return task with { Setting = task.Setting with { Repeats = sum.Repeats } };
    }

    /// <summary>Plays round 2 of a new run, and returns how many sites help to unmask its sum.</summary>
    private int CountHelpers(Sum sum)
    {
        _runs++;
        MaskedTask masked = Plan(sum);
        Sha256Digest context = masked.Setting.Digest();
        ClientMachine[] clients = [.. All.Select(site => new SiteSecurity
        {
            Secrets = new SeededSecrets(1, _runs, site), Trust = _sites.Of(new ClientId(site)), Memory = _memories[site],
        }.CreateClient(new ClientId(site), 100, new ClientOptions()))];
        var local = new LocalTraining { ClipNorm = 1, Epochs = sum.Epochs };
        var keys = Pick<SecAggReply.Keys>(Tell(All, slot => TaskOf(2, 1, slot) with { Local = local, Masked = masked }));
        if (keys.Length < masked.Setting.ParticipantsMin)
        {
            return 0;
        }

        var shares = Pick<SecAggReply.Shares>(Ask(All, _ => new SecAggAsk.Share(
            new(context, [.. keys.Select(key => key.Advertisement)]), [.. keys.Select(key => key.Certificate)])));
        SecAggAsk Forward(int slot) => new SecAggAsk.Mask(new(context, [.. shares.SelectMany(sender =>
            sender.Sealed.Shares.Where(share => share.Slot == slot).Select(share => share with { Slot = sender.Sealed.Slot }))]));
        _tags = [.. Ask(sum.Survivors, Forward).OfType<AggregatorMessage.UpdateReady>().Select(ready => ready.Note.InputTag!)];
        var list = new SurvivorList(context, sum.Survivors) { Tags = sum.PassTags(_tags) };
        var signed = Pick<SecAggReply.Signature>(Ask(sum.Survivors, _ => new SecAggAsk.Sign(list)));
        if (signed.Length == 0 || sum.Kind == SecAggKind.Paillier)
        {
            return signed.Length;
        }

        var request = new UnmaskRequest(context, [], [], [.. signed.Select(reply => reply.Signed)]);
        return Pick<SecAggReply.Revealed>(Ask(sum.Survivors, _ => new SecAggAsk.Reveal(request))).Length;

        AggregatorMessage[] Ask(int[] slots, Func<int, SecAggAsk> ask) =>
            Tell(slots, slot => new ClientMessage.Secure(KeyOf(2, 1, slot), ask(slot)));

        AggregatorMessage[] Tell(int[] slots, Func<int, ClientMessage> message) => [.. slots.SelectMany(slot =>
            Drive(clients[slot], new ClientInput.FromAggregator(message(slot)), slot == 3 ? sum.LastUpdate : "update"))];
    }

    private sealed record Sum(
        SecAggKind Kind = SecAggKind.SecaggPlus, string LastUpdate = "update", int Epochs = 1, double Bound = 1,
        OpenedSum? Repeats = null)
    {
        public int[] Survivors { get; init; } = All;

        public Func<byte[][], byte[][]?> PassTags { get; init; } = tags => tags;
    }
}
