using Microsoft.Extensions.Logging;

namespace FedActors;

/// <summary>
/// Runs jobs in this process and in real time, without a file or a port. Rounds wait for all sites, so you can stop at a
/// breakpoint. An exception of your code ends the run, and reaches the caller with its stack.
/// </summary>
/// <param name="sites">The sites. Give none for a run file that names its own data.</param>
/// <example>
/// <code>
/// var federation = new LocalFederation(Site.From("north", north), Site.From("south", south));
/// RunResult result = await federation.RunAsync(Job.Classify("Died"));
/// result.Model.Save("model.safetensors");
/// </code>
/// </example>
public sealed class LocalFederation(params IEnumerable<Site> sites) : IFederation
{
    private readonly Site[] _sites = [.. sites];

    /// <summary>Receives warnings and progress. If it is null, warnings go to standard error.</summary>
    public ILogger? Logger { get; init; }

    /// <inheritdoc/>
    public Task<Run> StartAsync(Job job, CancellationToken cancellationToken = default) =>
        Task.Run(() => new LocalStart(job, _sites, SettingPlace.Run, Logger).Begin(cancellationToken), cancellationToken);
}
