using FedActors.Core.Selection;

namespace FedActors.Core.Tests.Selection;

public sealed class OortSamplerTests : CohortSamplerContract
{
    private static readonly OortOptions Greedy = new() { Exploration = 0, ExplorationMin = 0, InTime = 1 };

    private protected override ICohortSampler Create() => new OortSampler(new OortOptions());

    [Fact]
    public void First_rounds_go_to_centres_that_nobody_knows()
    {
        int[] drawn = new OortSampler(new OortOptions { Exploration = 0.5, ExplorationDecay = 1 }).Sample(Available, 8, Draw(2, 1, Told()));

        Assert.Equal(4, drawn.Intersect(Available.TakeLast(5)).Count());
    }

    [Fact]
    public void Exploration_falls_from_round_to_round_to_its_least()
    {
        var options = new OortOptions { Exploration = 1, ExplorationDecay = 0.5, ExplorationMin = 0.25 };
        int[] explored = [.. Enumerable.Range(1, 4).Select(round => new OortSampler(options).Sample(Available, 4, Draw(round, 1, Told())).Intersect(Available.TakeLast(5)).Count())];

        Assert.Equal([4, 2, 1, 1], explored);
    }

    [Fact]
    public void Those_who_tell_most_are_asked()
    {
        int[] drawn = new OortSampler(Greedy).Sample(Available, 4, Draw(2, 1, Told()));

        // Losses are capped at the 95th percentile. The cohort is drawn from the clients within 5 % of the fourth best.
        Assert.Equal(Available[11..15], drawn.Order());
    }

    [Fact]
    public void Slow_ones_are_asked_less_the_slower_they_are()
    {
        // The faster half of the 15 known clients, at 0 to 7 seconds, is in time. The slowest clients have the highest losses.
        int[] drawn = new OortSampler(Greedy with { InTime = 0.5, SlowPenalty = 10 }).Sample(Available, 3, Draw(2, 1, Told()));

        Assert.Equal(Available[5..8], drawn.Order());
    }

    [Fact]
    public void Pacer_lets_slower_ones_in_when_the_quick_ones_have_told_what_they_know()
    {
        OortOptions options = Greedy with { InTime = 0.5, PacerRounds = 2, PacerStep = 0.2 };
        var book = new ParticipationBook();
        void Round(double loss) => book.Enter(RecordOf(book.Last.Value + 1, [.. Available.Select((client, i) => (client, (double?)loss, (double?)(i + 1)))]));

        foreach (double loss in (double[])[4, 4, 4, 4]) { Round(loss); }
        Assert.Equal(11, new OortSampler(options).Preferred(book));

        foreach (double loss in (double[])[3, 3]) { Round(loss); }
        Assert.Equal(15, new OortSampler(options).Preferred(book));

        foreach (double loss in (double[])[2, 2, 1, 1]) { Round(loss); }
        Assert.Equal(double.PositiveInfinity, new OortSampler(options).Preferred(book));
    }

    [Fact]
    public void Fairness_of_one_asks_those_who_were_asked_least()
    {
        ParticipationBook book = Told();
        book.Enter(RecordOf(2, [.. Available[..12].Select(client => (client, (double?)100, (double?)1))]));

        Assert.Equal(Available[12..15], new OortSampler(Greedy with { Fairness = 1 }).Sample(Available[..15], 3, Draw(3, 1, book)).Order());
    }

    [Fact]
    public void Centre_that_was_counted_too_often_is_asked_only_where_others_are_lacking()
    {
        ParticipationBook book = Told(3);
        var sampler = new OortSampler(Greedy with { CountedMax = 2 });

        Assert.Equal(Available.TakeLast(5), sampler.Sample(Available, 5, Draw(4, 1, book)).Order());
        Assert.Equal(7, sampler.Sample(Available, 7, Draw(4, 1, book)).Length);
    }

    [Fact]
    public void Centre_that_was_asked_and_never_delivered_is_not_unknown_any_more()
    {
        var book = new ParticipationBook();
        book.Enter(RecordOf(1, [.. Available.Skip(1).Select(client => (client, (double?)1, (double?)5))]) with
        {
            Cohort = [.. Available.Skip(1).Append(Available[0]).Select(client => new Core.Identity.ClientId(client))],
            Stragglers = [Available.Length - 1],
        });
        var sampler = new OortSampler(new OortOptions { Exploration = 1, ExplorationMin = 1 });

        Assert.All(Enumerable.Range(2, 50), round => Assert.DoesNotContain(Available[0], sampler.Sample(Available, 5, Draw(round, 1, book))));
    }
}
