using FedActors.Core.Protocol;
using FedActors.Core.Selection;

namespace FedActors.Core.Tests.Selection;

public sealed class FedcsSamplerTests : CohortSamplerContract
{
    private protected override ICohortSampler Create() => new FedcsSampler(2);

    [Fact]
    public void A_selection_that_learns_from_rounds_fails_where_the_run_forgets_them() =>
        Assert.Throws<InvariantBrokenException>(() => Create().Sample(Available, 3, Draw() with { Known = null }));

    [Fact]
    public void Of_all_candidates_those_are_asked_who_are_done_first()
    {
        // Every known client took a time proportional to its examples. One of the unknown clients has 100 cores.
        CohortDraw draw = Draw(2, 1, Told()) with
        {
            ExamplesOf = client => 100,
            CapabilitiesOf = client => new Capabilities(client.Value == Available[^1] ? 100 : 1, 1, []),
        };

        Assert.Equal([Available[0], Available[^1], Available[1]], new FedcsSampler(1000).Sample(Available, 3, draw));
    }

    [Fact]
    public void Slow_link_counts_before_anybody_was_asked()
    {
        CohortDraw draw = Draw() with
        {
            CapabilitiesOf = client => new Capabilities(1, 1, [], DownloadBytesPerSecond: client.Value + 1),
            LinkSecondsOf = machine => machine!.DownloadBytesPerSecond!.Value,
        };

        Assert.Equal(Available.Take(4), new FedcsSampler(1000).Sample(Available, 4, draw).Order());
    }

    [Fact]
    public void Who_was_late_counts_as_slow()
    {
        var book = new ParticipationBook();
        book.Enter(RecordOf(1, [.. Available.Skip(1).Select(client => (client, (double?)null, (double?)5))]) with
        {
            Cohort = [.. Available.Skip(1).Append(Available[0]).Select(client => new Core.Identity.ClientId(client))],
            Stragglers = [Available.Length - 1],
        });

        Assert.DoesNotContain(Available[0], new FedcsSampler(1000).Sample(Available, 19, Draw(2, 1, book)));
    }
}
