using FedActors.Core.Selection;

namespace FedActors.Core.Tests.Selection;

public sealed class PowerOfChoiceSamplerTests : CohortSamplerContract
{
    private protected override ICohortSampler Create() => new PowerOfChoiceSampler(2);

    [Fact]
    public void Of_all_candidates_those_are_asked_that_nobody_knows_and_then_those_with_the_greatest_losses()
    {
        int[] drawn = new PowerOfChoiceSampler(1000).Sample(Available, 8, Draw(2, 1, Told()));

        Assert.Equal(Available.TakeLast(5).Order(), drawn.Take(5).Order());
        Assert.Equal([Available[14], Available[13], Available[12]], drawn.Skip(5));
    }

    [Fact]
    public void Candidates_are_drawn_at_random_so_that_only_the_very_least_losses_are_left_out()
    {
        ParticipationBook known = Told();
        int[] met = [.. Enumerable.Range(1, 4000).SelectMany(round => Create().Sample(Available, 5, Draw(round, 1, known))).Distinct().Order()];

        // Five of ten candidates are selected, so a client with fewer than five clients ranked below it is never selected.
        Assert.Equal(Available[5..], met);
    }

    [Fact]
    public void Only_as_many_candidates_as_slots_is_uniform() =>
        Assert.Equal(
            new UniformSampler().Sample(Available, 5, Draw(3)).Order(),
            new PowerOfChoiceSampler(1).Sample(Available, 5, Draw(3, 1, Told())).Order());

    [Fact]
    public void Silence_about_losses_gains_and_costs_nothing()
    {
        var book = new ParticipationBook();
        book.Enter(RecordOf(1, [.. Available.Select((client, i) => (client, i == 3 ? null : (double?)i, (double?)null))]));
        int[] order = new PowerOfChoiceSampler(1000).Sample(Available, 20, Draw(2, 1, book));

        // The median of 0, 1, 2, 4, ..., 19 is 10.
        Assert.InRange(Array.IndexOf(order, Available[3]), 9, 10);
    }
}
