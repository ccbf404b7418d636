using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class SandboxSettings
{
    private static readonly SettingType<IReadOnlyList<string>> Words = Texts.Unless(
        words => words.Any(word => word.Length == 0 || word.Contains('\0')) ? "found an empty entry or a null character." : null);

    private static readonly SettingType<IReadOnlyList<string>> VariableNames =
        Texts.Unless(names => names.Select(FindFlawOfVariable).FirstOrDefault(flaw => flaw is not null));

    private static readonly SettingScope OwnCode =
        Model(ModelKind.Python, ModelKind.Flower, ModelKind.Nvflare, ModelKind.Module, ModelKind.Torchscript);

    private static readonly SettingScope LocalCode = SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate) & OwnCode;

    // `start` tries the code on the researcher's machine.
    private static readonly SettingScope Trials = SettingScope.Of(SettingPlace.Start) & Model(
        ModelKind.Python, ModelKind.Module, ModelKind.Torchscript);

    private static readonly SettingScope Confined = Nodes | Trials | (SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate)
        & When("trainer.sandbox.installed-code = true", o => o.Trainer.Sandbox.InstalledCode));

    public static SettingSection<SandboxOptions> Section { get; } = new SettingSection<SandboxOptions>()
        .Set("kind", OneOf<SandboxKind>(), o => o.Kind,
            "\"built-in\" uses Linux's Landlock and seccomp; if they are unavailable, the site declines the run. \"wrapper\" "
            + "leaves confinement to the command in wrapper. \"none\" gives the code all rights of the node, including its key.")
            .In(Confined)
        .Set("wrapper", Words, o => o.Wrapper,
            "For kind = wrapper, a program and its arguments, to which the trainer's command is appended. {code}, {scratch}, "
            + "{work} and {program} stand for the code's folder, its writable folder, its working directory and "
            + "FedActors' folder.")
            .In(Confined).Protects(LocalCode)
        .Set("files", Words, o => o.Files,
            "For kind = built-in, further files and folders that the code may read, relative to this file. The site's filters "
            + "do not apply to them. The kit and the state directory stay unreadable below a listed folder. The code gets "
            + "a private view of a listed cache, such as Hugging Face's, without its token files.")
            .In(Confined)
        .Set("variables", VariableNames, o => o.Variables,
            "The names of further environment variables of the node that the code gets. All admitted code can read them. If one "
            + "names a folder that files lists, the code gets a private view of that folder.")
            .In(Confined)
        .Set("installed-code", Flag, o => o.InstalledCode,
            "Whether the script or network that this file names is also confined. Code that a run brings always is.")
            .In(OwnCode & Trainers).Protects(OwnCode)
        .Set("processes-max", Whole(1, 65_536), o => o.ProcessesMax,
            "Confined code is terminated if it has more processes than this, or more threads than 1024 plus 16 times this.")
            .In(Confined).Protects(LocalCode)
        .Set("disk-max", Size(1 << 20, 1L << 50), o => o.DiskBytesMax,
            "Confined code is terminated if its scratch files take more space than this.")
            .In(Confined).Protects(LocalCode)
        .Then(Complete);

    private static string? FindFlawOfVariable(string name)
    {
        if (name.Length == 0 || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            return "expected only names, such as [DATA_HOME]. Set their values in the node's environment.";
        }

        return SandboxEnvironment.IsReserved(name) ? $"found {name}, which FedActors sets for the code. Remove it." : null;
    }

    private static SandboxOptions Complete(ConfigSection section, SandboxOptions options) => options switch
    {
        { Kind: SandboxKind.Wrapper, Wrapper: [] } =>
            throw section.Error(
                "kind", "found \"wrapper\" without a command. Set wrapper, as docs/reference/site-code.md#the-sandbox shows."),
        { Kind: not SandboxKind.Wrapper, Wrapper: not [] } =>
            throw section.Error("wrapper", "a wrapper replaces the built-in sandbox. Confirm that with kind = wrapper."),
        { Kind: not SandboxKind.BuiltIn, Files: not [] } =>
            throw section.Error("files", "only kind = built-in limits the code to these files. Remove one of the settings."),
        _ when !section.IsLocal || options.Files is [] => options,
        _ => options with
        {
            Files = [.. options.Files.Select(
                file => Path.GetFullPath(Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf("files")), file)))],
        },
    };
}
