namespace FedActors.Analyses.Validation;

/// <summary>An analysis that fits a model, together with the functions that a site uses to predict its held-out rows.</summary>
internal sealed class ValidatedModel(IPredictiveMethod method, AnalysisSpec spec, Study study)
{
    private readonly AnalysisSettings _settings = new(spec.Settings);

    public Study Study => study;

    public AnalysisNeeds Needs => field ??= method.Needs(_settings);

    public PredictionTarget Target => field ??= method.KindOfPrediction(_settings) is var kind && kind == PredictionKind.Classes
        ? TrainedFolds.TargetOf(study.Column(Needs.Outcome!).Levels!.Count) : new(kind);

    public Computation Fit() => method.Create(_settings, study);

    public Computation FitForFold() => method.CreateForFold(_settings, study);

    /// <summary>
    /// Returns the training rows of a fold. With secure aggregation, the site's disclosure checks are skipped for these rows,
    /// because the fit to all rows has already passed them. Repeating the checks would needlessly reject a level whose rows all
    /// fall into one fold.
    /// </summary>
    public ISiteData Training(FoldScheme scheme, int fold, ISiteData data) => data.Cached((scheme.Assign, fold), () =>
        (FoldCheck.HasOwnSums(study, Needs, data) ? data : new UncheckedRows(data, staysAtSite: false))
        .Subset(scheme.RowsOf(data, fold, isHeldOut: false)));

    /// <summary>
    /// Predicts each fold's rows with that fold's model, and compares the predictions with those of models fitted only to this
    /// site's data. The comparison stays at the site.
    /// </summary>
    /// <param name="models">The model of each fold. The rows of a fold whose model is null are excluded.</param>
    public HeldOut Predict(FoldScheme scheme, JsonElement?[] models, ISiteData data)
    {
        (int Fold, int[] Rows)[] folds = [.. Enumerable.Range(0, models.Length).Where(fold => models[fold] is not null)
            .Select(fold => (Fold: fold, Rows: scheme.RowsOf(data, fold, isHeldOut: true))).Where(fold => fold.Rows.Length > 0)];
        HeldOut federated = HeldOut.Of(
            Target, [.. folds.Select(each =>
                method.Predict(_settings, study, models[each.Fold]!.Value, data.Subset(each.Rows)))]);
        if (!scheme.IsBySite)
        {
            int[] groups = FoldScheme.GroupsOf(data);
            OwnModelComparison.Keep(
                data, spec.Name, federated, [.. folds.SelectMany(each => each.Rows).Select(row => groups[row])],
                warnings => HeldOut.Of(Target, [.. folds.Select(each => PredictAlone(scheme, each.Fold, data, warnings))]));
        }

        return (federated with { People = data.People.Subset([.. folds.SelectMany(each => each.Rows)]) }).Predictable();
    }

    /// <summary>Fits the site's own model. No disclosure threshold applies, because nothing leaves the site.</summary>
    private Predicted PredictAlone(FoldScheme scheme, int fold, ISiteData data, List<string> warnings)
    {
        Study alone = study with { CellMin = 1, AuthorsFit = null, IsMasked = false };
        var open = new UncheckedRows(data, staysAtSite: true);
        AnalysisResult fit = LocalComputation.Run(method.CreateForFold(_settings, alone),
            open.Subset(scheme.RowsOf(data, fold, false)));
        if (fit.Terms?.Any(term => term.Note == "separation") == true)
        {
            warnings.Add("The site's own model shows separation: its rows are too few or too uniform to estimate every term.");
        }

        JsonElement model =
            fit.Model ?? throw new AnalysisException(fit.Warnings is [var first, ..] ? first : "the fit has no result");
        return method.Predict(_settings, alone, model, open.Subset(scheme.RowsOf(data, fold, true)));
    }
}
