namespace FedActors.Cli.Plans;

/// <summary>The user's own network: a script, a Flower app, an assembly with a TorchSharp module, or TorchScript.</summary>
/// <param name="Class">The value of <c>model.class</c>; null if the user named none.</param>
internal sealed record OwnNetwork(ModelKind Kind, string File, string? Class)
{
    /// <summary>Returns the network that <c>--model</c> names, or null if the value has no network's file extension.</summary>
    public static OwnNetwork? Of(string? model, string? name) => Path.GetExtension(model)?.ToLowerInvariant() switch
    {
        ".dll" => new(ModelKind.Module, ModelSource.Require("--model", model!), name),
        ".pt" or ".pth" => new(ModelKind.Torchscript, ModelSource.Require("--model", model!), null),
        ".py" => new(KindOfScript(ModelSource.Require("--model", model!)), model!, name),
        ".toml" => new(ModelKind.Flower, ModelSource.Require("--model", model!), null),
        _ when model is not null && Path.Combine(model, RunCode.FlowerProject) is var project && System.IO.File.Exists(project) =>
            new(ModelKind.Flower, project, null),
        _ => null,
    };

    /// <summary>Whether the code was written for another framework, and so loads its own data.</summary>
    public bool IsAdapted => Kind is ModelKind.Flower or ModelKind.Nvflare;

    /// <summary>Returns the text of network.conf for the given directory.</summary>
    public string Text(string directory) =>
        "# Your network. `fedactors predict --config` reads this file, and nodes that have installed the code include it.\n"
        + $"model.kind = {SettingType.Kebab(Kind)}\n"
        + HoconText.Lines(Settings(directory));

    /// <summary>Returns the settings that name the code, with a path relative to the given directory.</summary>
    public string[] Settings(string directory) =>
    [
        $"model.{(Kind == ModelKind.Module ? "assembly" : "script")}={HoconText.PathFrom(directory, File)}",
        .. Class is null ? [] : (string[])[$"model.class={HoconText.Quoted(Class)}"],
    ];

    private static ModelKind KindOfScript(string script) =>
        PythonImports.PackagesOf(Path.GetFullPath(script)) is var packages && packages.Contains("fedactors") ? ModelKind.Python
        : packages.Contains("nvflare") ? ModelKind.Nvflare
        : throw new UsageException(packages.Contains("flwr")
            ? $"{script} is part of a Flower app. Give --model the app's folder or its pyproject.toml."
            : $"{script} imports neither fedactors nor nvflare, so it cannot receive tasks. Put its training loop inside `for "
                + "task in fedactors.tasks(model)` (docs/models/pytorch-scripts.md), or state model.kind in a run file.");
}
