using System.Text.Json.Nodes;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;

namespace FedActors.Promises.Tests.Checks;

/// <summary>What a user can do with the saved model.</summary>
internal static class UseChecks
{
    // Most models compute in float32.
    private const double Rounding = 1e-5;

    private static readonly Memo<PredictionFile> Predicted = new();

    public static void PredictsAlike(Kind kind, int seed) => PredictsAlike(kind, Train(kind, seed));

    public static void PredictsAlike(Kind kind, Trial trial) =>
        RequireEqual("predict", Predict(kind, trial).Predictions, trial.Predictions);

    public static void ScoresItsOwnType(Kind kind, int seed)
    {
        Problem problem = kind.Draw(Shape.Ordinary, seed);
        FederatedModel model =
            kind.AttachCode(Trial.Run(kind, problem.SupplyAs(Source.VectorView), kind.TakesRounds ? 2 : null).Result.Model);
        double[][] expected = Kind.ReadAnswers(model, problem, model.PredictAll(SiteSources.Flatten(problem)));
        try
        {
            RequireEqual("a vector", Kind.ReadAnswers(model, problem, model.PredictAll(problem.Fresh.Select(VectorRow.Convert))),
                expected);
        }
        catch (InvalidModelException error)
        {
            throw new BrokenPromiseException(Reason.Refused, error.Message);
        }
    }

    public static void WarnsOfShift(Kind kind, int seed) => WarnsOfShift(kind, Train(kind, seed));

    public static void WarnsOfShift(Kind kind, Trial trial)
    {
        Problem shifted =
            trial.Problem.ChangeSites("shifted", site => site.Change(row => FindingChecks.ConvertUnit(trial.Problem, row)));
        string column = FindingChecks.NameConverted(shifted);
        bool Names(PredictionFile file) => file.Messages.Any(line => line.Contains(column, StringComparison.Ordinal));
        string question = Promise.RequireStop(() => new PredictionFile(kind, trial.ModelFile, shifted), "predict");
        Promise.Require(question.Contains(column, StringComparison.Ordinal), Reason.NotNamed, $"predict does not name {column}.");
        var confirmed = new PredictionFile(kind, trial.ModelFile, shifted, "--set", $"data.csv.confirmed-units+={column}");
        Promise.Require(!Names(confirmed), Reason.AdviceFails, $"predict still names {column}.");
        Promise.Require(
            !Names(Predict(kind, trial)), Reason.FalseAlarm, $"predict names {column}, although nothing has changed.");
    }

    /// <summary>The parts of an explanation add up to the prediction, or to its log odds.</summary>
    public static void Explains(Kind kind, int seed) => Explains(kind, Train(kind, seed));

    public static void Explains(Kind kind, Trial trial)
    {
        var file = new PredictionFile(kind, trial.ModelFile, trial.Problem, "--explain");
        double[][] parts =
            file.Read(file.Header.Where(name => name == "bias" || name.StartsWith("SHAP(", StringComparison.Ordinal)));
        double[] Link(double sum) =>
            trial.Problem.Target == Target.Class ? [1 / (1 + Math.Exp(sum)), 1 / (1 + Math.Exp(-sum))] : [sum];
        RequireEqual("the explanation", [.. parts.Select(row => Link(row.Sum()))], trial.Predictions);
    }

    public static void AdaptsToSite(Kind kind, int seed)
    {
        Trial Adapt(Shape shape)
        {
            var global = Trial.Run(kind, kind.Draw(shape, seed));
            SiteModelResult site = global.Result.GetSiteModel(global.Problem.Sites[0].Name);
            Promise.Require(site.Reason is null, Reason.NoModel, $"{global}: {site.Reason}");
            return new Trial($"a site's {global}", kind, global.Problem, new RunResult("site", site.Model));
        }

        Trial ordinary = Adapt(Shape.Ordinary);
        PredictsAlike(kind, ordinary);
        WarnsOfShift(kind, ordinary);
        Explains(kind, ordinary);
        RequireSameAmountsInOnnx(kind, Adapt(Shape.LongTail));
        RequireSameInOnnx(kind is FormulaKind ? ordinary : Adapt(Shape.UnlikeSites));
        string shown = Command.Run("model", "show", ordinary.ModelFile).RequireSuccess(Reason.Refused).Output;
        Promise.Require(shown.Contains("No privacy guarantee", StringComparison.Ordinal), Reason.NotNamed, shown);
    }

    public static void Exports(Kind kind, int seed) => RequireSameInOnnx(Train(kind, seed));

    /// <param name="errorFloor">The difference that is allowed however small a prediction is.</param>
    public static void RequireSameInOnnx(Trial trial, double errorFloor = Rounding)
    {
        string file = Scratch.CreatePath("model.onnx");
        Command.Run("model", "export", "--model", trial.ModelFile, "--to", file).RequireSuccess(Reason.Refused);

        Row[] rows = trial.Problem.Fresh;
        using var session = new InferenceSession(file);
        using var outputs =
            session.Run([.. session.InputMetadata.Select(input => Feed(input.Key, input.Value.ElementType, rows))]);
        NamedOnnxValue scores = trial.Problem.Target == Target.Class ? outputs[^1] : outputs[0];
        double[] values = [.. ((System.Collections.IEnumerable)scores.Value).Cast<object>().Select(Convert.ToDouble)];
        RequireEqual("ONNX Runtime", [.. values.Chunk(values.Length / rows.Length)], trial.Predictions, errorFloor);
    }

    /// <summary>The tables have not changed, so the model gets the score of its own run again.</summary>
    public static void IsScoredAtSites(Kind kind, int seed)
    {
        var trial = ClusterTrial.Run(kind, kind.DrawForCluster(seed));
        static double[] ListScores(JsonNode results) =>
            [.. results["summary"]?["scores"]?.AsArray().Select(score => (double)score!["estimate"]!) ?? []];
        JsonNode later = trial.ScoreAtSites();
        bool warns = later["summary"]?["findings"]?.AsArray().Any(finding => (string?)finding!["is"] == "seen-rows") == true;
        Promise.Require(warns == Exemption.NoTestRows.Covers(kind), Reason.WrongOutput, $"The warning of seen rows is {warns}.");
        double[] scores = ListScores(later);
        Promise.Require(scores is not [], Reason.NoScore, "The run of no rounds has no score.");
        if (kind is PrivateKind)
        {
            RequireWithinNoise(later["summary"]!["scores"]![0]!, ListScores(trial.Results)[0]);
        }
        else if (ListScores(trial.Results) is [_, ..] earlier)
        {
            RequireEqual("the run of no rounds", [scores], [earlier]);
        }
    }

    public static void ReachesSites(Kind kind, int seed)
    {
        var trial = ClusterTrial.Run(kind, kind.DrawForCluster(seed));
        byte[] exported = File.ReadAllBytes(trial.ModelFile);
        PredictionFile Apply(object? file) => new(kind, $"{file}", trial.Problem);
        foreach (JsonNode model in trial.ListSiteModels())
        {
            Promise.Require($"{model["stage"]}" == "complete", Reason.NoModel, $"A site lacks its model: {model}");
            if (!File.ReadAllBytes($"{model["global"]}").SequenceEqual(exported))
            {
                RequireEqual("a site's copy", Apply(model["global"]).Predictions, Apply(trial.ModelFile).Predictions);
            }

            bool isCombined = kind is TableKind or PrivateKind or GlmKind;
            Promise.Require(isCombined == model["combined"] is not null, Reason.WrongOutput, $"A site has these files: {model}");
        }
    }

    /// <summary>
    /// Layers and trees add terms of the usual amount's size in float32. If those cancel, their rounding error remains.
    /// </summary>
    private static void RequireSameAmountsInOnnx(Kind kind, Trial trial)
    {
        const int StepsMax = 4;
        var usual = (float)trial.Predictions.Average(row => Math.Abs(row[0]));
        RequireSameInOnnx(trial, kind is FormulaKind ? Rounding : StepsMax * (MathF.BitIncrement(usual) - usual));
    }

    /// <summary>A paid score has new noise.</summary>
    private static void RequireWithinNoise(JsonNode later, double earlier)
    {
        var score = new Score((double)later["estimate"]!, (double)later["lower"]!, (double)later["upper"]!);
        Promise.Require(ScoreChecks.Covers(score, earlier), Reason.WrongOutput, $"The score is {score} instead of {earlier}.");
    }

    private static Trial Train(Kind kind, int seed) => Trial.Run(kind, kind.Draw(Shape.Ordinary, seed));

    private static PredictionFile Predict(Kind kind, Trial trial) =>
        Predicted.Get(trial.ModelFile, () => new PredictionFile(kind, trial.ModelFile, trial.Problem));

    private static NamedOnnxValue Feed(string column, Type type, Row[] rows)
    {
        NamedOnnxValue Create<T>(Func<object?, T> convert) => NamedOnnxValue.CreateFromTensor(
            column, new DenseTensor<T>(rows.Select(row => convert(row.Read(column))).ToArray(), [rows.Length, 1]));
        return Type.GetTypeCode(type) switch
        {
            TypeCode.Single => Create(Convert.ToSingle),
            TypeCode.Double => Create(Convert.ToDouble),
            _ => Create(Convert.ToString),
        };
    }

    private static void RequireEqual(string source, double[][] found, double[][] expected, double errorFloor = Rounding)
    {
        (double[] ours, double[] theirs) = ([.. found.SelectMany(row => row)], [.. expected.SelectMany(row => row)]);
        Promise.Require(ours.Length == theirs.Length, Reason.WrongOutput,
            $"{source} gives {ours.Length} numbers instead of {theirs.Length}.");
        foreach ((double value, double wanted) in ours.Zip(theirs))
        {
            bool isEqual = Math.Abs(value - wanted) <= Math.Max(errorFloor, Rounding * Math.Abs(wanted));
            Promise.Require(isEqual, Reason.WrongOutput, $"{source} gives {value} instead of {wanted}.");
        }
    }
}
