namespace FedActors.Analyses.Scores;

/// <summary>
/// Presents a study's result to <see cref="Finding.FindAll"/>. It has no rules and asks the sites nothing, so the findings of
/// a private study rest only on answers that its budget has paid for.
/// </summary>
internal static class StudyEvidence
{
    /// <summary>Returns the result with its findings, under the keys that JSON has for them.</summary>
    /// <exception cref="AnalysisException">The fit raises a question that its site has not answered.</exception>
    public static AnalysisResult Assess(AnalysisResult result, Study study, StudyAttendance? attendance = null)
    {
        Finding[] findings = Finding.FindAll(AddAttendance(Gather(result, study), attendance));

        // A stored study can have questions on its tables, which did not stop the release that began it.
        if (Finding.Ask(findings.Except(study.Findings ?? [])) is not { } question)
        {
            return AddFindings(result, findings);
        }

        const string Stored = " With the same random seed, the sites repeat their stored answers, which describe the present "
            + "rows. After a correction, state another random seed, which spends budget again.";
        throw new AnalysisException(study.Privacy is null ? question : question + Stored);
    }

    public static AnalysisResult AddFindings(AnalysisResult result, Finding[] findings)
    {
        if (findings is [])
        {
            return result;
        }

        Finding[] all = [.. result.Findings ?? [], .. findings];
        if (result.Training is { Summary: { } summary } training)
        {
            result = result with { Training = training with { Summary = ModelSummary.AddFindings(summary, all) } };
        }
        else if (result.Summary is { } scores)
        {
            result = result with { Summary = ModelSummary.AddFindings(scores, all) };
        }

        IEnumerable<string> sentences =
            findings.Select(each => each.Describe()).Select(text => char.ToUpperInvariant(text[0]) + text[1..]);
        return result with { Findings = all, Warnings = [.. result.Warnings ?? [], .. sentences] };
    }

    /// <summary>Adds a model's summary, and the test scores of each site that discloses its own.</summary>
    public static CentresSummary AddScores(CentresSummary sites, AnalysisResult model)
    {
        IReadOnlyList<HeldOutScores> scores = model.Validation is [{ Sites: { } tested }] ? tested : [];
        CentreRow Complete(CentreRow row) => scores.FirstOrDefault(each => each.Site == row.Name) is { } own
            ? AddScores(row, own) with { Loss = own.LogLoss?.Estimate ?? (own.Rmse?.Estimate * own.Rmse?.Estimate) }
            : row;
        return sites.With([.. sites.Rows.Select(Complete)], "test") with { Summary = model.TestSummary };
    }

    public static TableFit DescribeFit(string label, IEnumerable<FeatureImportance> importance) =>
        new(label) { RankColumns = () => [.. importance.Select(each => new ColumnShare(each.Feature, each.Share))] };

    private static ModelEvidence Gather(AnalysisResult result, Study study)
    {
        ModelEvidence evidence = result.Evidence ?? new ModelEvidence { Fit = DescribeFit(result.Training, study) };
        IReadOnlyList<ValidationResult> schemes = result.Validation ?? [];
        if (evidence.Fit is { } fit)
        {
            IEnumerable<FitScore> heldOut = schemes.SelectMany(scheme => ListScores(scheme.All, study))
                .Where(score => !fit.Scores.Any(own => own.IsHeldOut && own.Measure == score.Measure));
            evidence = evidence with { Fit = fit with { Scores = [.. heldOut, .. fit.Scores] } };
        }

        if (schemes.MaxBy(scheme => scheme.All.Rows) is { } widest)
        {
            evidence = AddSites(evidence, widest);
        }

        return evidence with
        {
            Summary = result.TestSummary,
            Confirmations = study.Confirmations,
            Classes = study.Label is { } label ? study.Find(label)?.Levels : null,

            // Analyses share their tables, so their study states these findings once for all of them.
            OnData = result is { Training: null, Summary: null }
                ? evidence.OnData
                : [.. study.Findings ?? [], .. evidence.OnData],
        };
    }

    private static ModelEvidence AddAttendance(ModelEvidence evidence, StudyAttendance? attendance)
    {
        if (attendance is null)
        {
            return evidence;
        }

        string[] ListSites(Func<SiteAttendance, bool> matches) => [.. attendance.Sites.Where(matches).Select(site => site.Site)];
        bool hasScores = evidence.Summary is { Scores: not [] } && attendance.Sites.Any(site => site.Scored);
        return evidence with
        {
            LostSites = ListSites(site => attendance.Restarts > 0 && site.Sums == 0),
            UnscoredSites = ListSites(site => hasScores && !site.Scored),
        };
    }

    /// <summary>Describes a model whose method has given no evidence of its own.</summary>
    private static TableFit? DescribeFit(TrainingResult? training, Study study) =>
        training is not null && study is { Label: { } label, Privacy: null } ? DescribeFit(label, training.Importance) : null;

    private static IEnumerable<FitScore> ListScores(HeldOutScores scores, Study study)
    {
        (FitMeasure, Interval?)[] measured =
            [(FitMeasure.Auc, scores.Auc), (FitMeasure.R2, scores.R2), (FitMeasure.Concordance, scores.Concordance)];
        foreach ((FitMeasure measure, Interval? interval) in measured)
        {
            if (interval is null)
            {
                continue;
            }

            var score = new FitScore(measure, interval.Estimate) { Rows = scores.Rows, IsHeldOut = true };
            yield return study.Privacy is null ? score : score with { Worst = interval.Lower ?? 0, IsApproximate = true };
        }
    }

    private static ModelEvidence AddSites(ModelEvidence evidence, ValidationResult scheme)
    {
        IReadOnlyList<HeldOutScores> sites = scheme.Sites ?? [];
        IEnumerable<CentreRow> rows = sites.Select((site, at) => AddScores(CentreRow.Of(at, examples: 0, part: default), site));
        return evidence with
        {
            Sites = evidence.Sites.With([.. rows], "test") with { Centres = sites.Count, Metrics = ToMetrics(scheme.All) },
            NameSite = site => sites[site].Site!,
        };
    }

    private static CentreRow AddScores(CentreRow row, HeldOutScores site) =>
        row with { Name = site.Site, TestRows = site.Rows, Accuracy = site.Accuracy?.Estimate, Metrics = ToMetrics(site) };

    private static ModelMetrics ToMetrics(HeldOutScores scores) => new()
    {
        Examples = scores.Rows ?? 0,
        Accuracy = scores.Accuracy?.Estimate,
        Auc = scores.Auc?.Estimate,
        R2 = scores.R2?.Estimate,
        RarestClassExamples = scores is { Rows: { } rows, Events: { } events } ? Math.Min(events, rows - events) : null,
    };
}
