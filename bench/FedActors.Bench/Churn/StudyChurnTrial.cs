using FedActors.Bench.Quality;
using FedActors.Core.Edges;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Bench.Churn;

/// <summary>Simulates one masked study with the run file of <c>init</c>, first undisturbed and then under each event.</summary>
internal sealed class StudyChurnTrial
{
    private const int Slowdown = 20, Cycles = 8;

    private static readonly TimeSpan Shift = TimeSpan.FromHours(8);

    private readonly QualityPeer _peer;
    private readonly string _folder;
    private readonly Job _job;
    private readonly int _sites, _seed;
    private readonly Outcome _calm;

    /// <param name="options">Further options of <c>init</c>.</param>
    public StudyChurnTrial(QualityPeer peer, QualityTask task, string family, string[] options, int seed)
    {
        (_peer, _folder, _sites, _seed) = (peer, peer.Write(task, seed), task.Sites, seed);
        string study = Path.Combine(_folder, "study");
        WarmCommands.Run([.. task.InitArguments(_folder, family, study), .. options]);
        _job = Job.Load(Path.Combine(study, "run.conf")) with { Seed = seed };
        _calm = Simulate(_job, ListSites());
    }

    private Job WithoutLast => _job.With("run.members-expected", _sites - 1);

    /// <param name="share">The share of the undisturbed run's time after which the event happens.</param>
    public Cost Die(double share) => Play(_job, ChangeLast(site => site.DropsOut(share * _calm.Time)));

    public Cost Stop(double share) =>
        Play(_job.With("run.wait-max", "1 min"), ListSites().Select(site => site.DropsOut(share * _calm.Time)));

    public Cost Restart() => Play(WithoutLast, ChangeLast(site => site.DropsOut(TimeSpan.Zero)));

    public Cost JoinHalfway() => Play(WithoutLast, ChangeLast(site => site.Joins(_calm.Time / 2)));

    public Cost Straggle() => Play(_job, ChangeLast(site => site.SlowerBy(Slowdown)));

    /// <summary>The sites that differ most share a shift, and a whole fit takes less than one.</summary>
    /// <remarks>A site that dropped out at time zero would have been asked, and so would have had its turn.</remarks>
    public Cost WorkInShifts() => Play(_job, ListSites().Select((site, number) => 2 * number < _sites
        ? AddOutages(site, Shift, Shift, period: 2 * Shift)
        : AddOutages(site.Joins(Shift), 2 * Shift, Shift, period: 2 * Shift)));

    /// <summary>Each site is away for a random tenth of every period, which lasts as long as the undisturbed run.</summary>
    public Cost TakeTurns()
    {
        var random = new Random(_seed);
        TimeSpan period = _calm.Time;
        return Play(_job, ListSites().Select(site => AddOutages(site, random.NextDouble() * period, period / 10, period)));
    }

    private static Site AddOutages(Site site, TimeSpan first, TimeSpan length, TimeSpan period) => Enumerable.Range(0, Cycles)
        .Select(cycle => first + (cycle * period)).Aggregate(site, (changed, at) => changed.DropsOut(at).Returns(at + length));

    private IEnumerable<Site> ListSites() => Enumerable.Range(0, _sites).Select(site =>
        Site.FromFile($"s{site}", Path.Combine(_folder, $"s{site}.csv")) with { Noise = new SeededNoise((1000 * _seed) + site) });

    private IEnumerable<Site> ChangeLast(Func<Site, Site> change) =>
        ListSites().Select((site, number) => number == _sites - 1 ? change(site) : site);

    private Cost Play(Job job, IEnumerable<Site> sites)
    {
        try
        {
            Outcome outcome = Simulate(job, sites);
            return new Cost(100 * ((outcome.Loss / _calm.Loss) - 1), outcome.Time / _calm.Time);
        }
        catch (RunFailedException)
        {
            return new Cost(double.PositiveInfinity, double.PositiveInfinity);
        }
    }

    private Outcome Simulate(Job job, IEnumerable<Site> sites)
    {
        RunResult result = new SimulatedFederation(sites) { Logger = NullLogger.Instance }.RunAsync(job).GetAwaiter().GetResult();
        double loss =
            result.HasModel ? _peer.Score(WarmCommands.Predict(result, _folder), new { }).Ours : double.PositiveInfinity;
        return new Outcome(loss, result.Rounds[^1].ClosedAt - result.Rounds[0].ClosedAt + result.Rounds[0].Duration);
    }

    /// <param name="Percent">The loss on fresh rows above the undisturbed run's; infinite without a model.</param>
    /// <param name="Times">The virtual time over the undisturbed run's.</param>
    internal sealed record Cost(double Percent, double Times);

    private sealed record Outcome(double Loss, TimeSpan Time);

    /// <summary>The runs of a trial draw the same noise, so that their difference is due to the event.</summary>
    private sealed class SeededNoise(int seed) : ISecretRandomness
    {
        private readonly Random _random = new(seed);

        public void Fill(Span<byte> destination) => _random.NextBytes(destination);
    }
}
