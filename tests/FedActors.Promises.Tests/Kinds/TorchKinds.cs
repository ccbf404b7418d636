using FedActors.Federation.Programs;
using FedActors.Federation.Tests.Tasks;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using My.Loop;

namespace FedActors.Promises.Tests.Kinds;

/// <summary>A network that needs libtorch. Its runs take seconds, so it gets fewer rows and fewer draws.</summary>
internal abstract class TorchKind(string name) : Kind(name, Family.Network)
{
    private static readonly Lazy<string?> WhyMissing = new(LoadLibtorch);

    public override int? BriefRounds => 6;

    /// <summary>Images are no table, and for your own code <c>init</c> would start a trainer before each run.</summary>
    public override bool RunsInProgram => true;

    protected override int RowsPerSite => 100;

    public override void RequireTools() => Assert.SkipWhen(WhyMissing.Value is not null, WhyMissing.Value ?? "");

    private static string? LoadLibtorch()
    {
        try
        {
            TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
            return null;
        }
        catch (LibtorchUnavailableException error)
        {
            return error.Message;
        }
    }
}

internal sealed class CnnKind() : TorchKind("cnn")
{
    public override Shape[] Shapes => [Shape.Ordinary, Shape.UnlikeSites];

    public override Problem Draw(Shape shape, int seed, SiteMix? mix = null) => Images.Draw(shape, seed, RowsPerSite);

    public override Job CreateJob(Problem problem) =>
        problem.Layers is null ? Job.ClassifyImages() : Job.ClassifyImages().With("model.layers", problem.Layers);

    public override string[] ListOptions(Problem problem) => ["--model", "cnn"];

    public override double[][] Predict(FederatedModel model, Problem problem) =>
        ReadAnswers(model, problem, problem.Fresh.Select(row => model.PredictImage(Images.EncodePng(row))));
}

internal abstract class OwnCodeKind(string name) : TorchKind(name)
{
    /// <summary>Specialties meet known gaps, which must not hide other failures.</summary>
    public override SiteMix[] ClusterMixes => [SiteMix.Alike, SiteMix.Specialties];

    /// <summary>The settings that name the code.</summary>
    protected abstract string Configuration { get; }

    public override FederatedModel AttachCode(FederatedModel model) => model.WithModule<TwoLayers>();

    public override string[] ListCodeOptions()
    {
        string file = Scratch.CreatePath("network.conf");
        File.WriteAllText(file, Configuration);
        return ["--config", file];
    }
}

internal sealed class LoopKind() : OwnCodeKind("loop")
{
    private static readonly string Assembly = BuiltProgram.PathOf("My.Loop");

    protected override string Configuration =>
        $"model {{ kind = module, assembly = \"{Assembly}\", class = {typeof(TableLoop).FullName} }}";

    public override Job CreateJob(Problem problem) => problem.Source == Source.Dataset
        ? Job.Train<DatasetLoop>() with { LearningRate = 0.1 }
        : CreateTableJob(problem).WithNetwork<TableLoop>();

    public override string[] ListOptions(Problem problem) =>
        [.. ListLabelOptions(problem), "--model", Assembly, "--class", typeof(TableLoop).FullName!];

    public override double[][] Predict(FederatedModel model, Problem problem) =>
        problem.Source == Source.Dataset ? DatasetLoop.Predict(model, problem) : base.Predict(model, problem);
}

internal sealed class ScriptKind() : OwnCodeKind("script")
{
    private static readonly string Script = Path.Combine(AppContext.BaseDirectory, "Kinds", "train.py");

    protected override string Configuration => $"model {{ kind = python, script = \"{Script}\" }}, {PythonSetting}";

    private static string PythonSetting => $"trainer.python=\"{Python.With("torch")}\"";

    public override void RequireTools()
    {
        Python.With("torch");
        base.RequireTools();
    }

    public override Job CreateJob(Problem problem) => CreateTableJob(problem)
        .With("model.kind", "python").With("model.script", Script).With("trainer.python", Python.With("torch"));

    public override string[] ListOptions(Problem problem) =>
        [.. ListLabelOptions(problem), "--model", Script, "--set", PythonSetting];
}
