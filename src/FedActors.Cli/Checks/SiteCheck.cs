namespace FedActors.Cli.Checks;

/// <summary>Executes the first task of a run as a node would, without storing or sending anything.</summary>
internal sealed class SiteCheck(CheckedSite site, FederatedTask task, ClientId centre)
{
    // A training loop that does not use task.batches() cannot stop early, so it is cancelled once it has run for this many
    // times the time limit.
    private const int PatienceFactor = 6;

    private readonly RunOptions _run = site.Options.Run;
    private readonly DataSetRules _rules = site.Node?.Rules ?? new DataSetRules();
    private readonly IEvaluator? _tests = task.EvaluatorOf(centre) ?? task.Evaluator;
    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly List<string> _problems = [];
    private readonly LocalCode? _code = LocalCode.Of(site.Options.Model);

    /// <param name="limit">The time after which training is asked to stop.</param>
    public CheckReport Run(TimeSpan limit)
    {
        task.Processes?.Output.Heard = Hear;
        CheckSettings();
        long began = TimeProvider.System.GetTimestamp();
        Evaluation? tested = Evaluate();

        // Include the evaluation time in the round's duration only if the task requests metrics.
        began = _run.Local is { WantsMetrics: false, Measure: null } ? TimeProvider.System.GetTimestamp() : began;
        var trainer = new TimedTraining(task.TrainerOf(centre), task.Processes, SharedLayout.ModelOf(task.Shape));
        LocalUpdate.Ready? update = Train(trainer, limit);
        double spent = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        double? seconds = update is null ? null : spent + trainer.SecondsLeft;
        if (update is not null)
        {
            CheckUpdate(trainer, update);
            CheckMetrics(update.Note, tested);
            CheckTime(seconds, spent);
        }

        IReadOnlyList<string> notes = _code is null ? task.DataLines : [.. task.DataLines, $"{_code}"];
        return new CheckReport
        {
            Centre = centre.Value,
            Centres = task.Centres,
            Notes = site.Node is null || site.Run is not null ? notes
                : [.. notes, "--run was not given, so the training settings and run.deadline come from the node's "
                    + "configuration or from the defaults"],
            Examples = task.Processes?.ExamplesMax is null ? trainer.Examples
                : trainer.SecondsLeft == 0 && !_run.IsEvaluation ? update?.Note.Examples : null,
            TestExamples = tested is { Metrics: not [] } ? tested.Examples : null,
            Inputs = task.Card.Schema?.FeatureNames ?? [],
            Tensors = [.. Disclosures.Tensors(task)],
            DownloadBytes = (long)(task.Shape.Dimension * _run.Download.BitsPerValue / 8),
            UploadBytes = update?.BodyBytes,
            Metrics = [.. Disclosures.Metrics(update?.Note, tested, _run, _rules.Metrics)],
            RoundSeconds = seconds,
            IsEstimated = trainer.SecondsLeft > 0,
            DeadlineSeconds = _run.TaskTimeMax.TotalSeconds,
            Sandbox = site.Node is null ? null : SandboxCheck.Of(site.Node),
            Warnings = [.. _warnings.Distinct()],
            Problems = _problems,
        };
    }

    /// <summary>
    /// Collects the warnings from the FedActors Python package, which are identified by a prefix. All other script output is
    /// printed immediately.
    /// </summary>
    private void Hear(string line)
    {
        const string Mark = "fedactors: ";
        if (line.StartsWith(Mark, StringComparison.Ordinal))
        {
            _warnings.Enqueue(line[Mark.Length..]);
        }
        else
        {
            Console.Error.WriteLine(Screen.Printable(line));
        }
    }

    private void Note(bool isProblem, string text) => (isProblem ? _problems.Add : (Action<string>)_warnings.Enqueue)(text);

    private void CheckSettings()
    {
        if (site.Run is { } run && _rules.Policy is { } policy && Judge(policy, run) is { } broken)
        {
            _problems.Add($"node.policy refuses the run under the rule {broken.Rule}: {broken.Detail}.");
        }

        if (site is { Node: { } node, Run: { } asked } && UnmaskedReview.IsAskedBy(RunDescription.Of(asked))
            && !UnmaskedReview.AllowsNew(node, asked.Name, hasTrainer: false))
        {
            _problems.Add($"the node would decline to begin the run: {UnmaskedReview.Refusal.ForSite}.");
        }

        if (site.Run is not null && _code is not null
            && LocalCode.NameIn(site.Run, _warnings.Enqueue).Model.Code is { } named && !named.Matches(_code.Code))
        {
            string unless = site.Run.Model.CodeDemand != CodeDemand.Same ? ""
                : "unless its steward admits the run's own code, which this check has not tried, ";
            _problems.Add(unless
                + $"the site would decline the run, whose {LocalCode.Of(site.Run.Model)?.ToString() ?? $"code is {named}"}. "
                + "Give the site those files, or set model.code = any in the run file.");
        }

        if (task.ExamplesPerClassOf(centre) is { } counts && counts.Count(count => count > 0) == 1)
        {
            _warnings.Enqueue("all training examples at this site have the same class. Check the label and the partitioning.");
        }
    }

    private PolicyRefusal? Judge(SitePolicy policy, FederationOptions run) =>
        RunProtection.Of(run.Run).Judge(policy, run.Name, new SiteMemory(() => default))
            ?? (site.Options.Model.IsOfSiteCode ? ScriptInputs.Of(run.Model)?.Judge(policy, run.Name) : null);

    private Evaluation? Evaluate()
    {
        if (_tests is null)
        {
            Note(isProblem: _run.IsEvaluation, site.Options.Model.IsAdapted
                ? "the Flower or NVFlare script has no separate evaluation step, so the final model is not evaluated at this site."
                : "the site has no test examples, so it cannot evaluate models. Set data.test-share, "
                    + "or pass test= or evaluate= to fedactors.tasks.");
            return null;
        }

        Evaluation tested = _tests.Evaluate(task.InitialModel.Memory);
        if (tested.Problem is { } problem)
        {
            Note(isProblem: _run.IsEvaluation || _run.BestBy is not null, problem);
        }
        else if (site.Node is not null && tested.Examples > 0 && tested.Examples < _rules.CellMin)
        {
            _warnings.Enqueue("test metrics will be withheld: the site has only "
                + $"{Figures.Count(tested.Examples, "test example")}, but node.policy.cell-min is {_rules.CellMin}.");
        }

        return tested;
    }

    private LocalUpdate.Ready? Train(ITrainer trainer, TimeSpan limit)
    {
        TimeSpan patience =
            TimeSpan.FromSeconds(Math.Max(limit.TotalSeconds * PatienceFactor, Math.Min(300, _run.TaskTimeMax.TotalSeconds)));
        using CancellationTokenSource enough = new(limit), cancelled = new(patience);
        LocalTraining work = _run.Automatic is null ? _run.Local
            : new AutomaticRound(_run, new(trainer.Examples, trainer.Examples, []) { AnnealsAfter = 0 }, round: 1).Local;

        // No server leads a check, so a Flower client gets its recorded message.
        work = site.Options.Model.Kind == ModelKind.Flower ? work with { Instruction = "{}" } : work;
        var asked =
            new TrainingTask(_run.Seed, new RoundNumber(1), centre, work with { ClipNorm = ClipNorm }) { Enough = enough.Token };
        var local = new LocalCentre(trainer) { Strategies = site.Options.Strategy.Catalogue };
        try
        {
            LocalUpdate update = LocalRound.Run(local, asked, task.InitialModel, cancelled.Token);
            _problems.AddRange(update is LocalUpdate.None none ? [none.Reason] : []);
            return update as LocalUpdate.Ready;
        }
        catch (OperationCanceledException)
        {
            bool isLate = patience >= _run.TaskTimeMax;
            Note(isLate, $"the task did not finish within {Figures.Seconds(patience.TotalSeconds)}"
                + (isLate ? ", so it would miss run.deadline. Raise run.deadline or train less in each round."
                    : " and could not be stopped early; only a loop over task.batches() can be interrupted. Allow more time "
                        + "with --seconds."));
            return null;
        }
    }

    private double? ClipNorm => _run.Privacy?.ClipNorm ?? _run.Local.ClipNorm;

    private void CheckUpdate(TimedTraining trainer, LocalUpdate.Ready update)
    {
        if (trainer.Norm == 0)
        {
            _problems.Add("training did not change any tensor. Check that the optimizer was given this model's parameters and "
                + "that its step() method is called.");
        }
        else if (trainer.Unchanged is [_, ..] unchanged)
        {
            _warnings.Enqueue("these tensors are sent although training has not changed them: "
                + $"{CheckText.Names([.. unchanged.Select(tensor => tensor.Name)])}. Freeze those that are not meant to be trained.");
        }

        if (trainer.Norm > 2 * ClipNorm)
        {
            _warnings.Enqueue($"the update has norm {trainer.Norm:G3} and is clipped to {ClipNorm}, which slows training. "
                + $"Raise {(_run.Privacy is null ? "training" : "privacy")}.clip-norm or lower the learning rate.");
        }

        foreach (TensorShape tensor in SharedLayout.ModelOf(task.Shape).Tensors.Where(tensor => tensor.Length > 0))
        {
            float largest = Math.Abs(System.Numerics.Tensors.TensorPrimitives.MaxMagnitude(update.Values.AsSpan(tensor.Offset, tensor.Length)));
            if (largest > (_run.GrowsValueLimit ? ValueLimit.Ceiling : _run.UpdateValueMax))
            {
                _problems.Add($"a value in {tensor.Name} changed by {largest:G3}, but {DescribeValueLimit()}");
                break;
            }
        }
    }

    private string DescribeValueLimit() => _run.GrowsValueLimit
        ? $"no run accepts a change larger than {ValueLimit.Ceiling:G3}. Scale the inputs, or lower the learning rate."
        : $"updates with a change larger than run.update-value-max ({_run.UpdateValueMax}) are refused. Scale the inputs, lower "
            + "the learning rate, or raise that setting.";

    private void CheckMetrics(UpdateNote note, Evaluation? tested)
    {
        if (note.HasMetricProblem && tested?.Problem is null)
        {
            _warnings.Enqueue("a metric passed to task.report was dropped. The script's output above gives the reason.");
        }

        if (note.TrainLoss > 10 * tested?.MeasuredLoss && note.TrainLoss > 10)
        {
            _warnings.Enqueue($"the training loss is {note.TrainLoss:G3}, but the test loss before training was only "
                + $"{tested!.Loss:G3}. Training may be diverging: lower the learning rate.");
        }
    }

    private void CheckTime(double? seconds, double spent)
    {
        const string Fix = "Raise run.deadline, or lower training.epochs or training.steps-max.";
        double deadline = _run.TaskTimeMax.TotalSeconds, least = seconds ?? spent;
        string found = $"a round takes {(seconds is null ? "more than" : "about")} {Figures.Seconds(least)} here";
        if (least > deadline && !_run.TaskSizing.Enabled)
        {
            _problems.Add($"{found}, but run.deadline is {Figures.Seconds(deadline)}. {Fix}");
        }
        else if (seconds is null)
        {
            _warnings.Enqueue($"{found}; the remaining time cannot be estimated because the number of batches is unknown. Raise "
                + "--seconds so that the check can time a whole round.");
        }
        else if (least > deadline / 2 && !_run.TaskSizing.Enabled)
        {
            _warnings.Enqueue($"{found}, more than half of run.deadline, which must also cover network transfers. {Fix}");
        }
    }
}
