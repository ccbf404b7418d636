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

    private SimulatedFederation Add(Cue cue) => new(_sites) { Logger = Logger, LeaderCues = [.. LeaderCues, cue] };
}
