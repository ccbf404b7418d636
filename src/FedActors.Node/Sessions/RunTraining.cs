using FedActors.Analyses.Privacy;
using FedActors.Learning.Processes;

namespace FedActors.Node.Sessions;

/// <summary>
/// The training pipeline of one run on a node. A task waits for a training slot, is charged to the site's privacy budget, and
/// is then trained in this process or by the run's script.
/// </summary>
internal sealed class RunTraining : IDisposable
{
    private readonly NodeTask _task;
    private readonly FileCentreMemory _memory;
    private readonly TrainingPool _pool;

    /// <param name="needsSlot">
    /// False for sums of statistics, which are short and must not wait for another run's training.
    /// </param>
    public RunTraining(NodeContext node, NodeTask task, RunGate gate, bool needsSlot)
    {
        (NodeOptions options, NodeLane lane, ILogger log) = (node.Options, node.Lane, node.Log);
        _task = task;
        if (task.Processes is { } processes)
        {
            processes.Output.Heard =
                line => log.Event(LogLevel.Information, "trainer", gate.Part?.Code is null ? line : SafeText.Visible(line));
            processes.Rounds = () => gate.Part?.Description?.Method.Rounds;
            processes.Scoring.OfRun = () => gate.Part?.Description?.Method.BatchSize ?? options.Federation.Run.Local.BatchSize;
            processes.Objection = () => ObjectToChangedCode(node, gate.Part);
            processes.Progressed = far => log.Event(LogLevel.Information, "training", far);
            processes.Troubled = why => log.Event(LogLevel.Warning, "trainer-trouble", why, ("reason", why));
        }

        Trainer = new TimedTrainer(Charged(node, gate, needsSlot && options.Emulate.CanSlow ? Emulated(task, options) : task),
            log, TimeProvider.System, options.Rules.Metrics);
        _memory = node.Site.Ledgers.Strategies(options);
        var site = new LocalCentre(needsSlot ? new QueuedTrainer(Trainer, node.Training, lane.Name, log) : Trainer)
        {
            ClipNorm = task.ClipNorm,
            EvaluationFlaw = task.Evaluator is not null ? null
                : "this site has no test examples to evaluate the model on: set data.test-share, or pass test=... to "
                    + "fedactors.tasks",
            Tests = GuardedTests(task, options.Rules.RowsMin),
            WithOwnStatistics = (asked, model) =>
                task.Statistics?.Adapt(asked, model.Values[..task.Shape.Dimension].ToArray(), isNeeded: true)?.Model,
            // A noisy loss would mislead the run, and its noise would average out over the rounds.
            ValidationMin = options.Rules.Metrics is { Noise: 0 } policy && policy.Allows(SiteMetrics.TestLoss)
                ? Math.Max(options.Rules.CellMin, DataSetRules.CellMinDefault) : int.MaxValue,
            Memory = _memory,
            Strategies = options.Federation.Strategy.Catalogue,
        };
        Models = new SiteModels(site with { Trainer = task.Trainer }, task.Evaluator, options.State)
        {
            Card = task.Card, Rest = task.Rest, Statistics = task.Shape.Statistics.Count > 0 ? task.Statistics : null,
        };

        // Tasks run one at a time. The second thread lets the next task start while a cancelled one is still stopping.
        _pool = new TrainingPool(_ => site, threads: 2, waitingMax: 4);
    }

    public ITrainingService Service => _pool;

    public TimedTrainer Trainer { get; }

    /// <summary>Evaluates the run's models at this site and builds the site's personalised model.</summary>
    public SiteModels Models { get; }

    /// <summary>Switches the strategy's saved state to the given run.</summary>
    public void Enter(string run) => _memory.Enter(run);

    /// <inheritdoc cref="TrainerProcesses.Finish"/>
    public void Finish() => _task.Processes?.Finish();

    public void Dispose()
    {
        _pool.Dispose();
        _task.Processes?.Dispose();
    }

    /// <summary>A process that replaces a failed one reads the files again, and they may have changed since the review.</summary>
    private static string? ObjectToChangedCode(NodeContext node, SiteRun? part)
    {
        if (part?.Code is not null)
        {
            return part.IsAccepted ? null : "the site no longer admits the run's code";
        }

        if (CodeReview.Refusal(part?.Description, node.Options.Federation.Model) is not { } refusal)
        {
            return null;
        }

        node.Decline(part, refusal);
        return refusal.ForOperator;
    }

    private static NodeTask Emulated(NodeTask task, NodeOptions options) =>
        task with { Trainer = new EmulatedTrainer(task.Trainer, options.Emulate, TimeProvider.System) };

    private static ChargedTrainer Charged(NodeContext node, RunGate gate, NodeTask task)
    {
        DataSetRules rules = node.Options.Rules;

        // UntrustedTrainer has already replaced the reasons of brought code by the node's own words.
        bool tellsReasons = node.StartCode is not null || (rules.CellMin == 1 && rules.Metrics.Allows(SiteMetrics.TrainLoss));
        return new ChargedTrainer(
            new QuietTrainer(task.Trainer, node.Log, tellsReasons), node.Site.Ledgers.Examples(node.Options), rules.ExampleBudget,
            text => node.Log.Event(LogLevel.Information, "example-privacy", text))
        {
            AddsNoise = task.AddsNoise,
            CountRows = () => gate.Part?.Data?.RowCounts ?? UnitCounts.Examples,
            Reserved = rules.AnswersPrivately ? node.Site.Ledgers.Private(node.Options).ReservedCost : null,
        };
    }

    private static IEvaluator? GuardedTests(NodeTask task, int cellMin) => task.Evaluator is { } tests && cellMin > 1
        ? new TestRowGuard(tests, cellMin) { Withheld = task.Processes is { } script ? why => script.WarnOnce(why) : null }
        : task.Evaluator;
}
