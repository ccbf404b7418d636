using System.Runtime.ExceptionServices;
using FedActors.Learning.Processes;

namespace FedActors.Node.Lanes;

/// <summary>
/// Executes the announced steps of the queued runs or of one concurrent run: decides whether to take part, describes the site's
/// data, sums column statistics, trains with the run's schema, and sums test scores. Seed nodes of the first release announce
/// no steps, in which case columns are matched by position.
/// </summary>
internal sealed class RunFollower(
    NodeContext node, bool hasServed = false, (SiteRun? Part, SiteScores? Scores) evaluated = default)
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500), MisfitPatience = TimeSpan.FromSeconds(3);

    // If reading the data takes longer than this, the site notifies the seed node. Otherwise, a run that has enough other sites
    // would start without this site.
    private static readonly TimeSpan ReadQuietly = TimeSpan.FromMilliseconds(40);

    private readonly SiteExit _exit = node.Exit;
    private readonly ILogger _log = node.Log;
    private readonly StopRequest _stop = node.Stop;
    private SiteRun? _described, _withoutSums;
    private bool _hasSummed, _hasServed = hasServed, _hasDeclined;
    private (SiteRun? Part, SiteScores? Scores) _evaluated = evaluated;
    private int _evaluationReportedIn;
    private string? _bystanderOf;
    private HostExit? _end;

    public HostExit Run()
    {
        try
        {
            RunBrief? brief = _exit.FirstStep?.Deserialize(AgreementJson.Default.RunBrief);
            while (!_stop.IsRequested && _end is null)
            {
                brief = brief is null ? Await(token => _exit.AskAsync(-1, token)) : Follow(brief);
                if (brief is null && _end is null)
                {
                    _stop.Wait(AskAgain);
                }
            }
        }
        catch (ProblemException error)
            when (error.Problem.Reason == Reasons.NotFound && node is { Lane.IsQueue: true, Options.HasDefaultDataSet: true })
        {
            _log.Event(LogLevel.Warning, "columns",
                "the seed nodes run an earlier release of FedActors, so this node matches columns by position and scales them "
                + "using only its own rows");
            return SessionFollower.Run(node, node.TaskFor(node.Options));
        }

        return _end ?? _stop.Wait().Exit;
    }

    /// <summary>
    /// Executes the announced step of the run, and returns the next announcement, or null if no seed node responds.
    /// </summary>
    private RunBrief? Follow(RunBrief brief)
    {
        // The end of the run is not logged here, because the session has already logged it.
        if (brief is { Detail: { } detail, Stage: not RunStage.Ended })
        {
            _exit.Warn("columns", brief.IsRefused ? $"training cannot start yet: {detail}" : detail);
        }

        if (brief.Stage is RunStage.Ended or RunStage.Judge or RunStage.AddScores)
        {
            return Finish(brief);
        }

        SiteRun part = Consider(brief);
        if (part.Decision() is { Decision: not Acceptance.Accepted } objection)
        {
            return Object(brief, part, objection);
        }

        // The seed node keeps a study's levels back until it knows that the site has accepted the run.
        if (_hasDeclined || brief.Levels is { Count: 0 })
        {
            _hasDeclined = false;
            return Await(token => _exit.TellAsync(part.Decision(), part, token));
        }

        try
        {
            return TakePart(brief, part);
        }
        catch (Exception error) when (error is not ProblemException { Problem.Status: not (400 or 413) })
        {
            Misfit(brief, part, error);
            return brief;
        }
    }

    private SiteRun Consider(RunBrief brief)
    {
        RunDescription? description = BriefedRun.DescriptionOf(brief);
        Task<SiteRun> reading = Task.Run(() => node.Admission.Consider(BriefedRun.NameOf(brief), description, brief.LastRun));
        for (TimeSpan wait = ReadQuietly;
            description is not null && Task.WaitAny([reading, _stop.Requested], wait) < 0;
            wait = AskAgain)
        {
            _hasDeclined = true;
            Await(token => _exit.TellAsync(new SiteDecision { Decision = Acceptance.Considering }, null, token));
        }

        return reading.GetAwaiter().GetResult();
    }

    /// <summary>Tells the seed node why the site is not taking part, and waits until the decision may have changed.</summary>
    private RunBrief? Object(RunBrief brief, SiteRun part, SiteDecision objection)
    {
        // Send the decision only if the run has a description. Seed nodes of earlier releases send none, and would misread a
        // decision as a table description.
        (_described, _hasDeclined) = (null, part.Description is not null);
        RunBrief? next = _hasDeclined ? Await(token => _exit.TellAsync(objection, part, token)) : Next(brief);
        if (next?.Version != brief.Version)
        {
            return next;
        }

        // A refusal can end the run. The node must see that end, so that it reviews the run afresh if it is resumed.
        if (objection.Cause is not (null or DeclineCause.Busy))
        {
            return Next(brief);
        }

        // An unchanged decision is repeated as a sign of life.
        Task.WaitAny(_stop.Requested, node.Admission.AwaitChangeAsync(AskAgain, CancellationToken.None));
        return next;
    }

    private RunBrief? TakePart(RunBrief brief, SiteRun part)
    {
        switch (brief.Stage)
        {
            // Seed nodes of earlier releases may still hold the table description from this node's previous process, so send
            // the current description.
            case RunStage.Describe:
            case RunStage.Wait when _described != part:
                // A first queued run does not wait here, because the node warms up instead.
                return Describe(brief, part, _described != part && (_hasServed || !node.Lane.IsQueue) ? brief.Version : -1);
            case RunStage.Compute when part.Data?.Private is not null && brief.Sites?.Contains(node.Kit.Identity.Name) == true:
                (_end, _hasServed) = (PrivateStep.Run(node, brief, part, _hasServed), true);
                return part.IsAccepted ? Next(brief) : Now();

            // Every other step would disclose something without noise.
            case not RunStage.Compute when part.Data?.Private is not null:
                break;
            case RunStage.Sum when TableRelease.GivesSums(part) && _withoutSums != part:
                Sum(brief, part);
                if (_withoutSums == part)
                {
                    return Describe(brief, part);
                }

                return Now();
            case RunStage.TrainFold or RunStage.ScoreFolds when part.Description?.Validation is not null
                && BriefedRun.FoldOf(brief) is not null && brief.Sites?.Contains(node.Kit.Identity.Name) != false:
                _end = While(brief, over => FoldStep.Run(node, brief, part, over));
                return Now();
            case RunStage.Train when AwaitsGrowth(brief, part, out RunBrief? next):
                return next;
            case RunStage.Train:
                Train(brief, part);
                return part.IsAccepted ? Next(brief) : Now();
            case RunStage.Compute when part.Data?.Study is not null && brief.Sites?.Contains(node.Kit.Identity.Name) == true:
                (_end, _hasServed) = (StudyStep.Run(node, brief, part, _hasServed), true);
                return part.IsAccepted ? Next(brief) : Now();
            case RunStage.Compute when _bystanderOf != brief.Run:
                _bystanderOf = brief.Run;
                string reason = brief.LeftOut?.Contains(node.Kit.Identity.Name) == true
                    ? $"because {ChangeDecisions.ExplainNewcomer(node.Kit.Identity.Name)}"
                    : "and sites cannot join a run after it has begun";
                _exit.Warn("passed-over", $"run {part.Run} has begun without this site, {reason}");
                break;
        }

        return Next(brief);
    }

    private RunBrief? Describe(RunBrief brief, SiteRun part, int known = -1)
    {
        TableRelease.RequireClasses(part);
        if (!part.HasOwnData && part.Data?.Private is null && !part.Rules.Metrics.Allows(SiteMetrics.Columns))
        {
            _log.Event(LogLevel.Warning, "columns", "node.policy.metrics does not allow disclosing column names, so this node "
                + "reads its table with the schema that the other sites agree on. Add \"columns\" to node.policy.metrics; also "
                + "add \"column-sums\" to contribute to the pooled means and standard deviations.");
        }

        // If the seed node asks again, it may still hold an objection from this node's previous process.
        (_hasDeclined, _described) = (_described == part && part.Description is not null, part);
        return Await(token => _exit.DescribeAsync(part, withSums: _withoutSums != part, token, known, brief.Levels));
    }

    private RunBrief? Finish(RunBrief brief)
    {
        (SiteRun? part, SiteScores? scores) = _evaluated.Part?.Run == BriefedRun.NameOf(brief) ? _evaluated : default;
        switch (brief.Stage)
        {
            case RunStage.Judge when _evaluationReportedIn != brief.Version:
                _evaluationReportedIn = brief.Version;
                return Await(token => _exit.ReportEvaluatedAsync(part, scores, token));
            case RunStage.AddScores
                when (brief.IsOfMetricsOnly ? scores?.Metrics is not null : scores?.Counts is not null) && part!.IsAccepted:
                (NodeTask task, SumRelease release) = SiteExit.TestScores(
                    part, brief.IsOfMetricsOnly ? scores! with { Counts = null } : scores!, brief.HasFourthPowers);
                NodeOptions own =
                    ForSums(part, ScoresRun.Kind, brief) with { ExitWhenRunEnds = node.Options.ExitWhenRunEnds };
                _end = NodeHost.RunOnce(node with { Options = own }, task, new SingleRunGate(part),
                    new HostedRun(brief.Run) { Sum = release }).Exit;
                break;
            case RunStage.Ended:
                node.Admission.End(brief);
                node.StopIfWanted(brief);
                break;
        }

        return Next(brief);
    }

    /// <summary>
    /// Returns the node's options for a step that sums statistics. The policy's rules on models and rounds apply only to
    /// training.
    /// </summary>
    private static NodeOptions ForSums(SiteRun part, string trainerKind, RunBrief step)
    {
        NodeOptions options = part.Options;
        SitePolicy? policy = options.Rules.Policy is { } own
            ? own with { Runs = [step.Run], Models = [], Dimensions = [], RoundsPerDay = null, ClipMax = null } : null;
        return options with
        {
            Federation = options.Federation with { TrainerKind = trainerKind },
            State = Path.Combine(options.State, trainerKind),
            ExitWhenRunEnds = false,
            Rules = options.Rules with { Policy = policy },
        };
    }

    /// <summary>Contributes to the column statistics until the seed node moves on to another step.</summary>
    private void Sum(RunBrief brief, SiteRun part)
    {
        (NodeTask task, SumRelease release) = SiteExit.ColumnSums(part, new SchemaDraft(brief.Schema!, brief.RowsUnit));
        _end = While(brief, over => NodeHost.RunOnce(
            node with { Options = ForSums(part, SumsRun.Kind, brief) }, task, new SingleRunGate(part),
            new HostedRun(brief.Run) { Sum = release, Over = Task.WhenAny(over, release.Declined) }).Exit);
        (_hasSummed, _withoutSums) = release.Declined.IsCompleted ? (false, part) : (_end is null, _withoutSums);
    }

    /// <summary>
    /// Takes part in a sub-run. The callback receives a task that completes when the seed node moves on to another step.
    /// </summary>
    private HostExit? While(RunBrief brief, Func<Task, HostExit?> takePart)
    {
        using var watching = new CancellationTokenSource();
        Task over = Task.Run(async () =>
        {
            for (RunBrief known = brief; known.Stage == brief.Stage && known.Run == brief.Run;)
            {
                RunBrief? next = await _exit.AskAsync(known.Version, watching.Token);
                await Task.Delay(next is null ? AskAgain : TimeSpan.Zero, watching.Token);
                known = next ?? known;
            }
        });
        try
        {
            return takePart(over);
        }
        finally
        {
            watching.Cancel();
        }
    }

    /// <summary>Offers the words that the run's schema lacks. Returns false if the site must make do with this schema.</summary>
    private bool AwaitsGrowth(RunBrief brief, SiteRun part, out RunBrief? next)
    {
        next = null;
        if (brief is not { TakesWords: true, Schema: { } schema })
        {
            return false;
        }

        WordOffer found = NewWords.Find(schema, part);
        if (!found.IsEmpty)
        {
            LocalSchema.RequireUsable(brief, part);
            string fix = part.Rules.Metrics.Allows(SiteMetrics.Columns) ? ""
                : ". To let the model grow, add \"columns\" to node.policy.metrics";
            _exit.Warn("columns", $"run {part.Run} lacks {SchemaMerge.Names(found.NewWords.Select(word => $"{word}"))}{fix}");
        }

        // An empty offer withdraws an earlier one.
        bool isEmpty = NewWords.Limit(found, part).IsEmpty;
        if (isEmpty && brief.WordRefusal is null)
        {
            return false;
        }

        next = Await(token => _exit.OfferAsync(part, found, brief.Version, token));
        if (next is not { Stage: RunStage.Train } || next.Version != brief.Version)
        {
            return true;
        }

        if (next.WordRefusal is { } refusal)
        {
            part.WordRefusal = refusal;
            _exit.Warn("columns", refusal);
            return false;
        }

        next = isEmpty ? next : Next(next);
        return true;
    }

    private void Train(RunBrief brief, SiteRun part)
    {
        if (_hasSummed)
        {
            _hasSummed = false;
            _log.Event(LogLevel.Information, "columns", brief.IsUnscaled
                ? "the column statistics could not be combined: numeric columns are scaled using only this node's rows"
                : "the column statistics of all sites have been combined; the run is starting");
        }

        // Generated data, partitioned data and the data of a host program's trainer are the same in every run.
        bool dependsOnRun = RunData.DependsOnRun(node.Options, node.Site.HasTrainer)
            || node.Options.Federation.Model.IsOfSiteCode || part.Code is not null;
        part.LogWarnings(_log);
        NodeOptions own = dependsOnRun ? LocalSchema.ForTraining(brief, part, _log) : node.Options;
        var run = new HostedRun(brief.Run)
        {
            HasServed = _hasServed, ReportEvaluated = () => _exit.ReportEvaluatedAsync(null, null, CancellationToken.None),
        };
        using CodeStep? brought = part.Code is null ? null : new CodeStep(node, brief, part);
        (_end, SiteScores? scores) = brought?.Run(own, run)
            ?? NodeHost.RunOnce(node with { Options = own }, node.TaskFor(own), new SingleRunGate(part), run);
        (_evaluated, _hasServed) = ((part, ScoreRelease.KeepSummable(part, scores)), true);
    }

    /// <summary>
    /// Declines a run whose step has failed. With <c>node.exit-when-run-ends</c>, the node exits instead if the failure is
    /// internal or no run can match its configuration.
    /// </summary>
    private void Misfit(RunBrief brief, SiteRun part, Exception error)
    {
        if (node.EndsNode && error is not MalformedInputException)
        {
            ExceptionDispatchInfo.Throw(error);
        }

        FederationOptions own = node.Options.Federation;
        bool hasInputs = own.Model.IsOfSiteCode && part.Description?.Method.Script is not null;
        bool isOfScript = part.HasOwnData || (own.Model.IsOfSiteCode && error.Data.Contains(typeof(TrainerProcesses)));
        RunRefusal reason = LocalSchema.RefusalOf(brief.Schema, part, error);
        bool nextRunMayFit = _hasServed || hasInputs || (isOfScript && own.Data.Source == DataSource.None)
            || node.Options.DataSets.Count > 0 || part.Description?.Data.IsEmpty == false || part.NeedsApproval
            || part.Code is not null;
        if (node.EndsNode && !nextRunMayFit)
        {
            using var patience = new CancellationTokenSource(MisfitPatience);
            string fix = part.Data?.Pictures is null ? "the file or data.csv" : "the images or data.pictures";
            string flaw = $"{reason.ForOperator}. Correct {fix} at that site, and start the node again";
            Task told = _exit.TellAsync(new SiteDecision { Flaw = flaw, Cause = reason.Cause }, part, patience.Token);

            // Ignore a failure to send the report: the error is also in the node's log.
            told.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
            throw error;
        }

        part.Setback = reason;
        _exit.Warn("passed-over", $"run {part.Run} is skipped: {error.Message}");
    }

    /// <summary>Long-polls for a step announcement (<c>RunBrief</c>) that differs from the given one.</summary>
    private RunBrief? Next(RunBrief brief) => _end is null ? Await(token => _exit.AskAsync(brief.Version, token)) : null;

    /// <summary>
    /// Requests the current <c>RunBrief</c> without waiting. Version 0 is sent because it is never current, whereas -1 would
    /// signal that this process has just started.
    /// </summary>
    private RunBrief? Now() => _end is null ? Await(token => _exit.AskAsync(0, token)) : null;

    private RunBrief? Await(Func<CancellationToken, Task<RunBrief?>> ask)
    {
        using var cancellation = new CancellationTokenSource();
        Task<RunBrief?> asking = ask(cancellation.Token);
        if (Task.WaitAny(_stop.Requested, asking) == 0)
        {
            cancellation.Cancel();
            return null;
        }

        return asking.GetAwaiter().GetResult();
    }
}
