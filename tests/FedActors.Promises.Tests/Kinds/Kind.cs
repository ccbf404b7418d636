using FedActors.Configuration.Options;

namespace FedActors.Promises.Tests.Kinds;

/// <summary>
/// A kind of model: what a user writes to get it, and what it can be asked to learn. It has no checks of its own.
/// </summary>
/// <param name="family">The pooled fit that the model must come close to.</param>
internal abstract class Kind(string name, Family family)
{
    public static readonly Kind Linear = new TableKind("linear", ModelType.Linear, option: null, Family.Linear)
    {
        Models = [ModelKind.Softmax, ModelKind.Logistic, ModelKind.Linear],
    };

    public static readonly Kind Dense =
        new TableKind("dense", ModelType.Dense, "mlp", Family.Network) { Models = [ModelKind.Mlp] };

    public static readonly Kind Trees =
        new TableKind("trees", ModelType.Trees, "trees", Family.Trees) { Models = [ModelKind.Trees], Method = "trees" };

    public static IReadOnlyList<Kind> All { get; } =
    [
        Linear,
        Dense,
        new CnnKind { Models = [ModelKind.Cnn, ModelKind.Resnet18, ModelKind.Lstm] },
        new LoopKind { Models = [ModelKind.Module, ModelKind.Torchscript] },
        new ScriptKind { Models = [ModelKind.Python, ModelKind.Flower, ModelKind.Nvflare] },
        Trees,
        new TableKind("auto", ModelType.Auto, "auto", Family.Trees) { Models = [ModelKind.Auto], Method = "auto" },
        new ForecastKind { Method = "auto" },
        new PrivateKind { Method = "private-model" },
        new GlmKind { Method = "glm" },
        new CoxKind { Method = "cox" },
    ];

    public string Name => name;

    public Family Family => family;

    /// <summary>The values of <c>model.kind</c> that share this kind's way of training.</summary>
    public ModelKind[] Models { get; init; } = [];

    /// <summary>The method of a study; null for training in rounds.</summary>
    public string? Method { get; init; }

    /// <summary>Whether a user can state <see cref="Job.Rounds"/>.</summary>
    public bool TakesRounds => Method is null or "trees";

    /// <summary>The tables that this kind can be asked to learn. The first is the ordinary one.</summary>
    public virtual Shape[] Shapes =>
    [
        Shape.Ordinary, Shape.UnlikeSites, Shape.Interaction, Shape.OnlyCategories, Shape.RareOutcome, Shape.TwoPeaks,
        Shape.LongTail, Shape.SeveralVisits, Shape.RareClass,
    ];

    /// <summary>The sites of its clusters. The checks that share a cluster use the first.</summary>
    public virtual SiteMix[] ClusterMixes => [SiteMix.Specialties];

    /// <summary>The rounds of a check that is not about training; null to leave them to the run.</summary>
    public virtual int? BriefRounds => null;

    /// <summary>Whether its simulated runs are C# jobs even on files. Other kinds start from <c>init</c>.</summary>
    public virtual bool RunsInProgram => false;

    /// <summary>Null unless a test has planted a fault in this kind's simulated runs.</summary>
    public Func<TrialPlan, TrialPlan>? Defect { get; private set; }

    protected virtual int RowsPerSite => 240;

    /// <param name="mix">Null to give specialties only to the ordinary table.</param>
    public virtual Problem Draw(Shape shape, int seed, SiteMix? mix = null) =>
        Patients.Draw(shape, seed, RowsPerSite, mix);

    public Problem DrawForCluster(int seed) => Draw(Shape.Ordinary, seed, ClusterMixes[0]);

    public Kind Plant(Func<TrialPlan, TrialPlan>? defect)
    {
        var copy = (Kind)MemberwiseClone();
        copy.Defect = defect;
        return copy;
    }

    /// <summary>Skips the test if the kind needs a tool that is missing.</summary>
    public virtual void RequireTools()
    {
    }

    public abstract Job CreateJob(Problem problem);

    /// <summary>Returns the options of <c>init</c> for the same job.</summary>
    public abstract string[] ListOptions(Problem problem);

    /// <summary>Returns the options that give <c>predict</c> the model's code.</summary>
    public virtual string[] ListCodeOptions() => [];

    /// <summary>Predicts the fresh rows from C#, with the classes in the problem's order.</summary>
    public virtual double[][] Predict(FederatedModel model, Problem problem) =>
        ReadAnswers(model, problem, AttachCode(model).PredictAll(problem.Fresh));

    public virtual FederatedModel AttachCode(FederatedModel model) => model;

    public static double[][] ReadAnswers(FederatedModel model, Problem problem, IEnumerable<Prediction> answers)
    {
        int[] places =
            problem.Target == Target.Class ? [.. problem.Classes.Select(each => model.Classes.ToList().IndexOf(each))] : [0];
        double[] Read(Prediction answer)
        {
            Promise.Require(answer.Problem is null, Reason.Refused, $"{problem.Name}: a row is not scored: {answer.Problem}");
            return Array.ConvertAll(places, place => place < 0 ? 0 : answer.Scores[place]);
        }

        return [.. answers.Select(Read)];
    }

    protected static Job CreateTableJob(Problem problem, ModelType model = ModelType.Linear)
    {
        Job job = problem.Target == Target.Class ? Job.Classify(problem.Label, model) : Job.Regress(problem.Label, model);
        return problem.Ignored is [] ? job : job.With("data.ignored", problem.Ignored);
    }

    protected static string[] ListLabelOptions(Problem problem)
    {
        string[] regression = problem.Target == Target.Class ? [] : ["--regression"];
        return ["--label", problem.Label, .. regression, .. SetColumns("data.ignored", problem.Ignored)];
    }

    protected static string[] SetColumns(string setting, string[] columns) =>
        columns is [] ? [] : ["--set", $"{setting}=[{string.Join(", ", columns)}]"];
}
