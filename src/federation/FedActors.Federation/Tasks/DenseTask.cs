namespace FedActors.Federation.Tasks;

/// <summary>Creates the task for a linear model or a dense network, which trains in this process.</summary>
internal static class DenseTask
{
    public static FederatedTask Create(FederationOptions options, SiteExamples examples, TrainingSecrets secrets)
    {
        ImageSource.RequireContrast(options.Model, examples.Sliver);
        ModelSpec spec = ModelSpecs.Of(options.Model, examples.Train[0]);
        ModelVector first = FirstModel.Create(options, spec, examples.Schema?.ListScarceFeatures());
        ModelPart? part = FirstModel.FindPart(options.Model, first);
        first = part?.First() ?? first;
        ISiteTrainers centres = new TrainedSites(spec, examples.Train, examples.LocalTest, secrets, part)
        {
            Groups = examples.Groups, IsInTimeOrder = options.Data.IsInTimeOrder,
        };

        // Create one trainer now, so that a mismatch between the data and the model fails at start-up instead of in every
        // round.
        centres.TrainerOf(new ClientId(0));
        if (options.SyntheticTraining)
        {
            centres = new SyntheticSites(centres.ExamplesOf);
        }

        return FederatedTask.Of(options, centres, first) with
        {
            Evaluator = CreateEvaluator(options, spec, part, examples),
            TestOwner = FederatedTask.FindTestOwner(examples),
            Part = part,
            Rest = part?.Rest(),
            ClassNames = examples.ClassNames,
            Card = examples.AddTo(RunCard.Describe(options, examples.Schema?.Label.IsClass), options),
            GroupSize = examples.GroupSize,
            IsInTimeOrder = options.Data.IsInTimeOrder,
            ChartPartition = examples.Picture,
            DataLines = [.. examples.Lines, .. ValidationSplit.NotesOn(options, examples), .. examples.DescribeSplit(options)],
            DataFindings = examples.CheckData(options),
            Confirmations = examples.ListConfirmations(options),
            Inputs = new(options, examples) { Spec = spec },
            SiteNames = examples.Train[0].Picture is null ? examples.Names : null,
            SeriesWarning = examples.SeriesWarning,
        };
    }

    /// <summary>Creates the task of a seed node that has test examples.</summary>
    public static SeedTask CreateForSeed(FederationOptions options, SiteExamples examples)
    {
        RequireClasses(options, examples.Train[0], dataDirectory: null);
        ModelSpec spec = ModelSpecs.Of(options.Model, examples.Train[0]);
        ModelVector CreateModel() => FirstModel.Create(options, spec, examples.Schema?.ListScarceFeatures());
        return SeedTask.Of(options, spec.Shape, CreateModel, part => CreateEvaluator(options, spec, part, examples));
    }

    /// <summary>
    /// Validates the number of classes, which is known only after the data has been read. The configuration reader has checked
    /// everything else.
    /// </summary>
    public static void RequireClasses(FederationOptions options, ExampleSet examples, string? dataDirectory)
    {
        if (ManagedTrainer.FlawOf(options.Run.Local, examples) is { } flaw)
        {
            throw new MalformedInputException(options.Name, $"{flaw}.");
        }

        bool isOne = examples.ClassCount < 2, areMany = options.Model.Kind == ModelKind.Logistic && examples.ClassCount > 2;
        if (!examples.IsClassification || !(isOne || areMany))
        {
            return;
        }

        (string place, string holder) = ExampleSources.Find(options).LocateLabels(options, dataDirectory);
        string fix = isOne
            ? "class; classification needs two or more. Specify another column in data.csv.label, or set data.csv.regression = "
                + "true if it is a number."
            : "classes; model.kind = logistic supports only 2. Set model.kind = softmax or mlp.";
        throw new MalformedInputException(place, $"{holder} {examples.ClassCount} {fix}");
    }

    private static ModelPartEvaluator? CreateEvaluator(
        FederationOptions options, ModelSpec spec, ModelPart? part, SiteExamples examples) =>
        options.SyntheticTraining ? null : TrainedSites.EvaluatorOn(spec, part, examples.Test, options.ThreadCount);
}
