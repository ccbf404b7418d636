using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Guards;

/// <summary>Applies the site's budgets, thresholds and approved code to one session's training.</summary>
internal sealed class GuardedTraining
{
    private readonly RunGuard _run;
    private readonly NodeOptions _options;
    private readonly NodeTask _task;
    private readonly SessionTerms _terms;
    private readonly FileCentreMemory _memory;

    public GuardedTraining(RunGuard run, NodeOptions options, NodeTask task, SessionTerms terms)
    {
        (_run, _options, _task, _terms) = (run, options, task, terms);
        _memory = Ledgers.Strategies(options);
        if (task.Processes is { } processes)
        {
            processes.Output.Heard =
                line => run.Log.Event(LogLevel.Information, "trainer", Part?.Code is null ? line : SafeText.Visible(line));
            processes.Rounds = () => Part?.Description?.Method.Rounds;
            processes.Scoring.OfRun = () => Part?.Description?.Method.BatchSize ?? options.Federation.Run.Local.BatchSize;
            processes.Objection = ObjectToChangedCode;
        }
    }

    private SiteRun? Part => _terms.Gate.Part;

    private SiteLedgers Ledgers => _run.Node.Site.Ledgers;

    private DataSetRules Rules => _options.Rules;

    public ITrainer Protect(ITrainer trainer)
    {
        // UntrustedTrainer has already replaced the reasons of brought code by the node's own words.
        bool tellsReasons = _terms.Code is not null || (Rules.CellMin == 1 && Rules.Metrics.Allows(SiteMetrics.TrainLoss));
        return new ChargedTrainer(
            new QuietTrainer(trainer, _run.Log, tellsReasons), Ledgers.Examples(_options), Rules.ExampleBudget,
            text => _run.Log.Event(LogLevel.Information, "example-privacy", text))
        {
            AddsNoise = _task.AddsNoise,
            CountRows = () => Part?.Data?.RowCounts ?? UnitCounts.Examples,
            Reserved = Rules.AnswersPrivately ? Ledgers.Private(_options).ReservedCost : null,
        };
    }

    public LocalCentre CreateCentre(ITrainer trainer) => new(trainer)
    {
        ClipNorm = _task.ClipNorm,
        EvaluationFlaw = _task.Evaluator is not null ? null
            : "this site has no test examples to evaluate the model on: set data.test-share, or pass test=... to fedactors.tasks",
        Tests = GuardTests(),
        WithOwnStatistics = (asked, model) =>
            _task.Statistics?.Adapt(asked, model.Values[.._task.Shape.Dimension].ToArray(), isNeeded: true)?.Model,

        // A noisy loss would mislead the run, and its noise would average out over the rounds.
        ValidationMin = Rules.Metrics is { Noise: 0 } policy && policy.Allows(SiteMetrics.TestLoss)
            ? Math.Max(Rules.CellMin, DataSetRules.CellMinDefault) : int.MaxValue,
        SendsClassSums = NodeClient.SendsClassSums(Part, _task),
        Memory = _memory,
        Strategies = _options.Federation.Strategy.Catalogue,
    };

    /// <summary>Returns what evaluates the run's models at this site, and builds the site's personalised model.</summary>
    public SiteModels CreateModels() => new(CreateCentre(_task.Trainer), _task.Evaluator, _options.State)
    {
        Card = _task.Card, Rest = _task.Rest, Statistics = _task.Shape.Statistics.Count > 0 ? _task.Statistics : null,
    };

    /// <summary>Switches the strategy's saved state to the given run.</summary>
    public void Enter(string run) => _memory.Enter(run);

    private IEvaluator? GuardTests()
    {
        if (_task.Evaluator is not { } tests || Rules.RowsMin <= 1)
        {
            return _task.Evaluator;
        }

        return new TestRowGuard(tests, Rules.RowsMin)
        {
            Withheld = _task.Processes is { } script ? why => script.WarnOnce(why) : null,
        };
    }

    /// <summary>A process that replaces a failed one reads the files again, and they may have changed since the review.</summary>
    private string? ObjectToChangedCode()
    {
        if (Part?.Code is not null)
        {
            return Part.IsAccepted ? null : "the site no longer admits the run's code";
        }

        if (CodeReview.Refusal(Part?.Description, _options.Federation.Model) is not { } refusal)
        {
            return null;
        }

        _run.Withdraw(Part, refusal);
        return refusal.ForOperator;
    }
}
