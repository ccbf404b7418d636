namespace FedActors.Configuration.Tabular;

/// <summary>The <see cref="SettingRules"/> of a study's file.</summary>
internal sealed class StudyRules(SettingRules rules, ConfigSection root, FederationOptions options)
{
    private RunOptions Run => options.Run;
    private LocalTraining Local => options.Run.Local;
    private ModelOptions Model => options.Model;
    private DataOptions Data => options.Data;
    private string Source => SettingType.Kebab(Data.Source);

    /// <param name="plan">The analyses that the file states; null for none.</param>
    public void Add(StudyForm form, StudyPlan? plan)
    {
        bool isPrivateModel = plan is null && options.PersonPrivacy is not null && Model.Kind != ModelKind.Trees;
        (string work, string needs) = plan switch
        {
            null when isPrivateModel => ("a run with person-privacy", "a private model needs"),
            null => ("trees", "trees need"),
            _ => ("analyses", "an analysis needs"),
        };
        string exact = $"{needs} the exact sum of all sites' answers to each query";
        string noise = $"this kind of differential privacy does not apply to {work}. Replace it "
            + "with person-privacy { epsilon = 1 }, which bounds the influence of each person.";
        bool namesColumns = Data.Request.Columns is [_, ..] && plan is not null
            && plan.Analyses.All(each => options.Methods.Find(each.Kind) is not null)
            && StudyNeeds.Of(plan, options.Methods) is { UsesAllColumns: false, FollowsOtherAnalyses: false };
        bool fitsNothing = plan?.Analyses.All(each => options.Methods.Find(each.Kind) is not (null or IPredictiveMethod)) == true;
        rules.With("Analyses and trees")
            .Refuse("privacy.mechanism", Run.Privacy is not null, noise)
            .Refuse("privacy settings of any other kind", root.HasValue("privacy") && !root.HasValue("privacy.mechanism"), noise)
            .Refuse("training.example-privacy", Local.ExamplePrivacy is not null, noise)
            .Refuse("aggregation.encryption = paillier", Run.Encryption?.Kind == SecAggKind.Paillier,
                "found paillier, which supports only model updates. Use secagg, which also hides each site's answers to "
                + "queries.")
            .Refuse("aggregation.rule other than mean", Run.Rule is not null,
                $"a robust rule alters or drops answers, but {exact}. Remove this setting.")
            .Refuse("run.mode other than rounds", Run.Versions is not null,
                $"an asynchronous mode does not wait for every site, but {exact}. Remove this setting.")
            .Refuse("compression", Local.Compression != UpdateCompression.None || Run.Download != UpdateCompression.None,
                $"compression introduces rounding errors, but {exact}. Remove this section.")
            .Refuse("data.source that is not a table", Data is { IsTable: false, Source: not DataSource.Declared },
                $"found {Source}, but {needs} a table. Set data.source to \"csv\" or \"sql\", or to \"declared\" to use the "
                + "sites' own tables.")
            .Refuse("data.csv.files with data.csv.file", root.HasValue("data.csv.files") && Data.Csv.File.Length > 0,
                "data.csv.file is also set; remove one of the two.");
        bool scores = form == StudyForm.Scoring;
        rules.With("Evaluation without training", scores)
            .Refuse("run.rounds = 0 without model.from", Model.From is null,
                "found 0, which evaluates a model without training it, but model.from is not set. Set it to the model file.")
            .Refuse("run.rounds = 0 without test rows", Data.TestShare == 0,
                "found 0, which scores a model on the test rows, but there are none. Raise data.test-share.")
            .Refuse("validation", options.Validation is not null,
                "cross-validation trains models, but run.rounds = 0 trains nothing. Remove this section.");
        rules.With("Analyses", plan is not null && !scores)
            .Refuse("model.from", Model.From is not null,
                "a run cannot both compute analyses and load a model. To score the model, add run.rounds = 0.")
            .Refuse("data.schema", Data.Schema is not null,
                "analyses do not use a schema, which describes the features of a trained model. Declare categories with "
                + "analysis.levels.")
            .Refuse("data.columns if the analyses name their own", namesColumns,
                "this setting is not used, because the analyses name their own columns and no formula contains \".\" (all other "
                + "columns). Remove this setting.")
            .Refuse("validation without a predictive model", options.Validation is not null && fitsNothing,
                "no analysis in the run fits a predictive model. Add a glm or cox analysis, or remove this section.");
        new FileRules(rules, root, options, isNode: false).AddCommon(hasModel: plan is null);
        AddTrees(form == StudyForm.Trees);
        AddContest(form == StudyForm.Contest);
        AddPrivateModel(form == StudyForm.PrivateModel);
    }

    private void AddPrivateModel(bool applies)
    {
        bool plansFeatures = Model.Auto is not { Horizon: null, Series: null, Known: [], Candidates.Count: 2 };
        rules.With("Models with person-privacy", applies)
            .Refuse("model.kind that cannot be protected", !PrivateModelRun.Protects(Model.Kind),
                $"found {SettingType.Kebab(Model.Kind)}, which person-privacy cannot protect. Use auto, softmax, logistic, "
                + "linear, mlp, trees or cnn. For a TorchSharp module, set training.example-privacy instead.")
            .Refuse("model.kind = cnn with a table",
            Model.Kind == ModelKind.Cnn && (Data.IsTable || Data.Request.Label is not null),
                "found cnn, which needs an image folder at each site.")
            .Refuse("model.kind = auto with a horizon, series or candidates", plansFeatures,
                "a private run chooses its model by a rule, and cannot forecast. Remove model.horizon, model.series, model.known "
                + "and model.candidates.")
            .Refuse("model.from", Model.From is not null,
            "a private model cannot start from an earlier one. Remove this setting.")
            .Refuse("validation", options.Validation is not null,
                "cross-validation would spend the budget once for each fold. Remove this section.")
            .Refuse("data.schema", Data.Schema is not null,
                "a private model takes its columns from person-privacy.numbers and person-privacy.levels. Remove this setting.");
    }

    private void AddContest(bool applies)
    {
        const string Instead = "Remove this setting, or set model.kind = trees.";
        rules.With("model.kind = auto", applies)
            .Refuse("data.schema", Data.Schema is not null,
                "model.kind = auto plans its own features. Select the columns with data.columns.")
            .Refuse("model.from", Model.From is not null, $"model.kind = auto cannot start from an earlier model. {Instead}")
            .Refuse("validation", options.Validation is not null, $"model.kind = auto draws its own folds. {Instead}");
    }

    private void AddTrees(bool isTrees)
    {
        bool knowsLabel = isTrees && (Data.IsTable || Data.RequestForSites.Regression is not null);
        string? otherKind = knowsLabel ? FileRules.OfOtherKind(Run.BestBy, Data.IsRegression) : null;
        string? metric = Run.BestMetric ?? Run.BestBy?.Name();
        RunRules.AddMetric(rules, Run, isTrees);
        rules.With("Trees", isTrees)
            .Refuse("data.schema", Data.Schema is not null,
                "trees do not use a schema. Select features with data.columns, and declare levels in model.trees.levels.")
            .Refuse("training.synthetic", options.SyntheticTraining,
                "trees are grown from real rows and cannot use synthetic updates; remove this setting.")
            .Refuse("validation with model.from", options is { Validation: not null, Model.From: not null },
                "the trees in model.from may have been grown on the held-out rows, which would inflate the scores. Remove one of "
                + "the two settings.")
            .Refuse("run.best-by for another kind of label", otherKind is not null, $"found {metric}, but {otherKind}")
            .Refuse("run.best-by without test rows", Run.BestBy is not null && Data.TestShare == 0,
                $"found {metric}, but there are no test rows to compute this metric; set data.test-share, for example to 0.2.");
    }
}
