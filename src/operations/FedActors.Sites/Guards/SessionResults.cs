namespace FedActors.Sites.Guards;

/// <summary>What a site gets out of a session: the evaluation of its models, their comparison, and the final model.</summary>
internal sealed class SessionResults(RunGuard run, SessionPlan plan, RunGate gate)
{
    private readonly SiteServices _node = run.Node;
    private ModelReview? _review;
    private volatile bool _weighsClasses;

    // The joined run, if the site compares its model with its own. Cross-validation does that itself, on more rows.
    private volatile string? _comparedRun;

    // The folder for the joined run's model; null if the site gets none, so that it cannot compare later.
    private volatile ModelFolder? _joinedFolder;

    // The models of the joined run, until the site's part in it is over.
    private IReadOnlyList<ModelFolder> _expected = [];

    public SiteScores? Scores => _review?.Scores;

    public void Review(SiteModels models, ExitSession exit) =>
        _review = new ModelReview(models, exit, _node.Background, run.Log, _node.Site.Time)
        {
            Exported = (name, model, last) => Compare(name, models.StrategyOf(last.Local), model, last),
        };

    public void StopReview() => _review?.Dispose();

    /// <summary>Notes that the session has joined a run or sub-run.</summary>
    public void Enter(string step)
    {
        bool compares = plan.Trains && NetworkComparisons.Find(plan.Task?.Inputs) is not null
            && gate.Part is not { IsCombinable: true }
            && gate.Part?.Description is null or { Validation: null, Method.IsEvaluation: false };
        _comparedRun = compares ? step : null;
        if (_expected is [var known, ..] && known.Record.Run == step)
        {
            return;
        }

        CollectModels();
        bool hasModel = plan.Work is SessionWork.Queries || (plan.Trains && !plan.Options.Federation.DrawsUpdates);
        if (hasModel && gate.Part is { Description: not { Method.IsEvaluation: true } } part && part.Run == step)
        {
            _expected = _node.Models.Expect(part);
        }

        _joinedFolder = _expected is [var only] ? only : null;
    }

    public void Observe(ClientEffect effect)
    {
        _review?.Observe(effect);
        if (effect is ClientEffect.Train train)
        {
            _weighsClasses = train.Task.Local.ClassWeights is not null;
        }
    }

    public async Task EvaluateAsync()
    {
        string? compared = _comparedRun;
        Task review = _review?.EndAsync() ?? Task.CompletedTask;

        // The run's scores come first.
        CollectModels(after: review);
        await review;
        if (compared is not null)
        {
            string reason = plan.Task!.Evaluator is null
                ? "this site has no test rows (data.test-share)" : "this site has not received the run's final model";
            _node.Site.KeepNoComparison(compared, reason, run.Log);
        }
    }

    public void CollectModels(Task? after = null)
    {
        IEnumerable<ModelFolder> due = Interlocked.Exchange(ref _expected, [])
            .Select(folder => folder with { Record = folder.Record with { WeighsClasses = _weighsClasses } });
        _node.Models.Collect(due, after);
    }

    private void Compare(string name, Strategy strategy, ModelVector exported, TrainingTask last)
    {
        if (_comparedRun is null)
        {
            return;
        }

        NodeTask task = plan.Task!;
        NetworkComparisons own = NetworkComparisons.Find(task.Inputs)!;
        if (!own.AwaitsRequest || _joinedFolder is not { } folder)
        {
            _node.Comparisons.Add(name, own.Of(task.Part, strategy, exported, last.RunSeed, last.Local.ClassWeights));
            return;
        }

        AnalysisResult result = own.FindObstacle(task.Part, strategy) is { } reason
            ? TestComparison.None(reason)
            : RequestedComparison.Offer(folder, task, last);
        _node.Site.Keep(name, result, run.Log);
    }
}
