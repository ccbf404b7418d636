namespace FedActors.Runs.Jobs;

/// <summary>The user's own network: a script, a Flower app, an assembly with a TorchSharp module, or TorchScript.</summary>
/// <param name="Class">The value of <c>model.class</c>; null if the user named none.</param>
internal sealed record OwnNetwork(ModelKind Kind, string File, string? Class)
{
    private const string HowToCreateScript = "docs/guides/python.md begins with a script that you can save under this name.";

    private const string HowToCreateAssembly = "With the package FedActors.Templates, `dotnet new fedactors-network -o Net` and "
        + "`dotnet build Net -o Net/out` create Net/out/Net.dll.";

    /// <summary>Whether the code was written for another framework, and so loads its own data.</summary>
    public bool IsAdapted => Kind is ModelKind.Flower or ModelKind.Nvflare;

    /// <summary>Returns the network at a path, or null if the path is neither a network's file nor a Flower app.</summary>
    /// <exception cref="UsageException">The file is missing, or is a script that cannot receive tasks.</exception>
    public static OwnNetwork? Find(string path, string? className)
    {
        switch (Path.GetExtension(path).ToLowerInvariant())
        {
            case ".dll":
                return new(ModelKind.Module, InputFile.Require("--model", path, HowToCreateAssembly), className);
            case ".pt" or ".pth":
                return new(ModelKind.Torchscript, InputFile.Require("--model", path), null);
            case ".py":
                return new(DetectScriptKind(InputFile.Require("--model", path, HowToCreateScript)), path, className);
            case ".toml":
                return new(ModelKind.Flower, InputFile.Require("--model", path), null);
            default:
                string project = Path.Combine(path, RunCode.FlowerProject);
                return System.IO.File.Exists(project) ? new(ModelKind.Flower, project, null) : null;
        }
    }

    /// <summary>Returns the text of network.conf for the given directory.</summary>
    public string FormatFile(string directory) =>
        "# Your network. `fedactors predict --config` reads this file, and nodes that have installed the code include it.\n"
        + $"model.kind = {SettingType.Kebab(Kind)}\n"
        + HoconText.Lines(ListSettings(directory));

    /// <summary>Returns the settings that name the code, with a path relative to the given directory.</summary>
    public string[] ListSettings(string directory)
    {
        string setting = Kind == ModelKind.Module ? "model.assembly" : "model.script";
        string file = $"{setting}={HoconText.PathFrom(directory, File)}";
        return Class is null ? [file] : [file, $"model.class={HoconText.Quoted(Class)}"];
    }

    private static ModelKind DetectScriptKind(string script)
    {
        var packages = PythonImports.PackagesOf(Path.GetFullPath(script));
        if (packages.Contains("fedactors"))
        {
            return ModelKind.Python;
        }

        if (packages.Contains("nvflare"))
        {
            return ModelKind.Nvflare;
        }

        if (packages.Contains("flwr"))
        {
            throw new UsageException($"{script} is part of a Flower app. Give --model the app's folder or its pyproject.toml.");
        }

        throw new UsageException($"{script} imports neither fedactors nor nvflare, so it cannot receive tasks. Put its training "
            + "loop inside `for task in fedactors.tasks(model)` (docs/guides/python.md), or state model.kind in a run "
            + "file.");
    }
}
