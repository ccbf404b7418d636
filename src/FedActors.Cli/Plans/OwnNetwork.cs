namespace FedActors.Cli.Plans;

/// <summary>The user's own network: an assembly with a TorchSharp module, or a TorchScript file.</summary>
/// <param name="Class">The module's class; null if the user named none.</param>
internal sealed record OwnNetwork(ModelKind Kind, string File, string? Class)
{
    /// <summary>Returns the network that <c>--model</c> names, or null if the value has no network's file extension.</summary>
    public static OwnNetwork? Of(string? model, string? name) => Path.GetExtension(model)?.ToLowerInvariant() switch
    {
        ".dll" => new(ModelKind.Module, ModelSource.Require("--model", model!), name),
        ".pt" or ".pth" => new(ModelKind.Torchscript, ModelSource.Require("--model", model!), null),
        _ => null,
    };

    /// <summary>Returns the text of network.conf for the given directory.</summary>
    public string Text(string directory) =>
        "# Your network. The nodes include this file, and `fedactors predict --config` reads it. Seed nodes never load code.\n"
        + $"model.kind = {SettingType.Kebab(Kind)}\n"
        + HoconText.Lines(Settings(directory));

    /// <summary>Returns the settings that name the code, with a path relative to the given directory.</summary>
    public string[] Settings(string directory) =>
    [
        $"model.{(Kind == ModelKind.Module ? "assembly" : "script")}={HoconText.PathFrom(directory, File)}",
        .. Class is null ? [] : (string[])[$"model.class={HoconText.Quoted(Class)}"],
    ];
}
