using Microsoft.Extensions.Logging;

namespace FedActors;

/// <summary>
/// Runs jobs in virtual time, with a simulated network and the events that its sites describe. Training is real. The same job
/// gives the same rounds and the same model every time.
/// </summary>
/// <param name="sites">The sites. Give none for a run file that names its own data.</param>
/// <example>
/// <code>
/// var federation = new SimulatedFederation(
///     Site.From("north", north), Site.From("south", south).DropsOut(round: 3), Site.From("east", east).Joins(round: 5));
/// RunResult result = await federation.RunAsync(Job.Classify("Died") with { Rounds = 8 });
/// Assert.Contains("south", result.Round(3).Dropouts);
/// </code>
/// </example>
public sealed class SimulatedFederation(params IEnumerable<Site> sites) : IFederation
{
    private readonly Site[] _sites = [.. sites];

    /// <inheritdoc cref="LocalFederation.Logger"/>
    public ILogger? Logger { get; init; }

    private IReadOnlyList<Cue> LeaderCues { get; init; } = [];

    /// <summary>Returns a federation whose leader crashes during this round. A second seed node takes over.</summary>
    public SimulatedFederation KillLeader(int round) => Add(new Cue(CueKind.KillLeader).InRound(round));

    /// <summary>Returns a federation whose leader crashes at this virtual time. A second seed node takes over.</summary>
    public SimulatedFederation KillLeader(TimeSpan at) => Add(new Cue(CueKind.KillLeader).AtTime(at));

    /// <inheritdoc/>
    public Task<Run> StartAsync(Job job, CancellationToken cancellationToken = default) => Task.Run(
        () => new LocalStart(job, _sites, SettingPlace.Simulate, Logger) { LeaderCues = LeaderCues }.Begin(cancellationToken),
        cancellationToken);

    /// <summary>
    /// Compares jobs that train in rounds, as <c>fedactors sweep --policy</c> does. Each gets the virtual time that the slowest
    /// one needs for its rounds, and the same faults.
    /// </summary>
    /// <param name="jobs">The jobs and their names. The first one is the baseline, and gives the first random seed.</param>
    /// <param name="seeds">The number of random seeds with which each job runs.</param>
    /// <param name="cancellationToken">Stops the comparison.</param>
    /// <exception cref="InvalidJobException">A job is invalid, or an event is scripted for a round instead of a time.</exception>
    public Task<JobComparison> CompareAsync(
        IEnumerable<(string Name, Job Job)> jobs, int seeds = PolicyComparison.SeedsUsual,
        CancellationToken cancellationToken = default)
    {
        (string Name, Job Job)[] named = [.. jobs];
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        if (named is [] || named.DistinctBy(each => each.Name).Count() < named.Length)
        {
            throw new ArgumentException("A comparison needs at least one job, and another name for each.", nameof(jobs));
        }

        return Task.Run(() => Compare(named, seeds, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Measures what faults cost, as <c>fedactors sweep --faults</c> does. The job trains on the pooled rows, without faults,
    /// with each fault of this federation alone, and with all of them. If there are none, it gets a straggler, a newcomer, a
    /// departure and 30 % dropouts in each round.
    /// </summary>
    /// <param name="job">A job that trains a model, on sites that have test rows. It gives the first random seed.</param>
    /// <param name="seeds">The number of random seeds with which each case runs.</param>
    /// <param name="cancellationToken">Stops the comparison.</param>
    /// <exception cref="InvalidJobException">The job is invalid, or has no score to compare.</exception>
    /// <exception cref="RunFailedException">The job fails even without faults.</exception>
    public Task<FaultCosts> CompareFaultsAsync(
        Job job, int seeds = PolicyComparison.SeedsUsual, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(job);
        ArgumentOutOfRangeException.ThrowIfLessThan(seeds, 1);
        var failure = new UserFailure { SparesRun = true };
        FaultCosts CompareFaults(CancellationToken stop)
        {
            FaultReport report = Prepare(job, failure).CompareFaults(seeds, stop);
            IEnumerable<string> exceptions = failure.ListFindings().Select(finding => $"warning: {finding.Message}");
            return new FaultCosts(report with { Notes = [.. report.Notes, .. exceptions] });
        }

        return Task.Run(() => Perform(failure, CompareFaults, cancellationToken), cancellationToken);
    }

    /// <summary>Performs a comparison, which a failure of the user's code stops too.</summary>
    private static T Perform<T>(UserFailure failure, Func<CancellationToken, T> compare, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        failure.Stop = stop.Cancel;
        using CancellationTokenRegistration reading = cancellation.Register(failure.Reading.Cancel);
        return failure.Translate(() => compare(stop.Token));
    }

    private LocalStart Prepare(Job job, UserFailure failure) =>
        new(job, _sites, SettingPlace.Simulate, Logger) { LeaderCues = LeaderCues, Failure = failure };

    private JobComparison Compare((string Name, Job Job)[] jobs, int seeds, CancellationToken cancellation)
    {
        var failure = new UserFailure();
        JobComparison CompareJobs(CancellationToken stop)
        {
            ComparedPolicy[] policies = Array.ConvertAll(jobs, each => Prepare(each.Job, failure).Enter(each.Name));
            return new JobComparison(new PolicyComparison(policies, stop) { Seeds = seeds }.Run());
        }

        return Perform(failure, CompareJobs, cancellation);
    }

    private SimulatedFederation Add(Cue cue) => new(_sites) { Logger = Logger, LeaderCues = [.. LeaderCues, cue] };
}
