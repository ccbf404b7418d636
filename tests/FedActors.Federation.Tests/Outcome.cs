using FedActors.Configuration.Options;
using FedActors.Core.Edges;
using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;

namespace FedActors.Federation.Tests;

/// <summary>What a run within this process, with stores in memory, has left behind.</summary>
internal sealed record Outcome(RunEnd End, RunLog Log, IRoundJournal Journal, IModelStore Models)
{
    /// <summary>Runs it to its end.</summary>
    /// <param name="options">The run.</param>
    /// <param name="log">Told what happens; null for a new one.</param>
    /// <param name="stop">Ends it early; null for the test's own.</param>
    /// <param name="task">What it works on; null for what the options say.</param>
    public static Outcome Of(FederationOptions options, RunLog? log = null, CancellationToken? stop = null, FederatedTask? task = null)
    {
        log ??= new RunLog(() => 0);
        var journal = new MemoryJournal();
        var models = new MemoryModelStore();
        RunEnd end = InProcessFederation.Run(
            options, task ?? FederatedTaskFactory.Create(options), journal, models, log, stop ?? TestContext.Current.CancellationToken);
        return new Outcome(end, log, journal, models);
    }
}
