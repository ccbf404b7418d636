using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Core.Selection;
using FedActors.Core.Tests.Rounds;

namespace FedActors.Core.Tests.Selection;

/// <summary>Contract tests for every cohort sampler.</summary>
public abstract class CohortSamplerContract
{
    protected static readonly int[] Available = [.. Enumerable.Range(0, 20).Select(i => (i * 7) + 3)];

    private protected abstract ICohortSampler Create();

    /// <summary>False if the sampler's cohorts vary in size.</summary>
    protected virtual bool IsSizeFixed => true;

    private protected static CohortDraw Draw(int round = 1, int attempt = 1, ParticipationBook? known = null) =>
        new(42, new RoundNumber(round), attempt) { Known = known ?? new ParticipationBook() };

    /// <summary>
    /// Returns a history in which the ith available client reported a loss of i and took i seconds. The last five were never
    /// selected.
    /// </summary>
    private protected static ParticipationBook Told(int rounds = 1)
    {
        var book = new ParticipationBook();
        for (int round = 1; round <= rounds; round++)
        {
            book.Enter(RecordOf(round, [.. Available.SkipLast(5).Select((client, i) => (client, (double?)i, (double?)i))]));
        }

        return book;
    }

    /// <summary>Returns the record of a one-minute round that counted the given updates.</summary>
    internal static RoundRecord RecordOf(int round, params (int Client, double? Loss, double? Seconds)[] counted) => Samples.Record() with
    {
        Round = new RoundNumber(round),
        Attempt = 1,
        StartedAt = new Instant(0),
        ClosedAt = new Instant(60_000_000),
        Cohort = [.. counted.Select(update => new ClientId(update.Client))],
        Accepted = [.. counted.Select((update, slot) => new AcceptedUpdate(
            new TaskKey(new RoundNumber(round), 1, slot), new ClientId(update.Client), new Incarnation(1), 100, 100, default, update.Loss,
            update.Seconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null))],
        Stragglers = [],
        Dropouts = [],
        Refused = [],
    };

    [Fact]
    public void Cohort_is_distinct_available_and_a_function_of_its_arguments()
    {
        foreach (ParticipationBook known in (ParticipationBook[])[new(), Told(), Told(50)])
        {
            int[] drawn = Create().Sample(Available, 8, Draw(60, 1, known));
            Assert.Equal(drawn.Length, drawn.Distinct().Count());
            Assert.All(drawn, client => Assert.Contains(client, Available));
            Assert.Equal(drawn, Create().Sample(Available, 8, Draw(60, 1, known)));
            Assert.NotEqual(drawn, Create().Sample(Available, 8, Draw(61, 1, known)));
            Assert.NotEqual(drawn, Create().Sample(Available, 8, Draw(60, 2, known)));
        }
    }

    [Fact]
    public void As_many_are_drawn_as_are_wanted()
    {
        // A sampler with varying sizes redraws an empty cohort, which raises the mean size if there are few slots.
        for (int slots = IsSizeFixed ? 0 : 8; slots <= Available.Length; slots++)
        {
            foreach (ParticipationBook known in (ParticipationBook[])[new(), Told(), Told(50)])
            {
                int[] sizes = [.. Enumerable.Range(1, IsSizeFixed ? 1 : 2000).Select(round => Create().Sample(Available, slots, Draw(round, 1, known)).Length)];

                // The standard deviation of 20 independent draws is at most 2.24, and that of their mean over 2,000 rounds is
                // 0.05. Allow six times that.
                Assert.Equal(slots, sizes.Average(), IsSizeFixed ? 0 : 0.3);
            }
        }
    }
}
