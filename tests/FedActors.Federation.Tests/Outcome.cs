using FedActors.Configuration.Options;
using FedActors.Core.Edges;
using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;

namespace FedActors.Federation.Tests;

/// <summary>The results of an in-process run with in-memory stores.</summary>
internal sealed record Outcome(RunEnd End, RunLog Log, IRoundJournal Journal, IModelStore Models)
{
    /// <summary>Runs a federation to completion.</summary>
    /// <param name="options">The run.</param>
    /// <param name="log">The log that receives the run's events, or null for a new log.</param>
    /// <param name="stop">Stops the run early. If null, the test's cancellation token is used.</param>
    /// <param name="task">The task, or null to create it from the options.</param>
    public static Outcome Of(FederationOptions options, RunLog? log = null, CancellationToken? stop = null, FederatedTask? task = null)
    {
        log ??= new RunLog(() => 0);
        var journal = new MemoryJournal();
        var models = new MemoryModelStore();
        RunEnd end = InProcessFederation.Run(
            options, task ?? FederatedTask.Create(options), journal, models, log, stop ?? TestContext.Current.CancellationToken);
        return new Outcome(end, log, journal, models);
    }
}
