using FedActors.Configuration.Declarations;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Hocon.Values;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>A setting that restricts or protects takes effect, or no run begins.</summary>
public sealed class ProtectingSettingTests : IDisposable
{
    private const string Declared = "data.source = declared, model.kind = logistic", Script = "model.kind = python";
    private const string Auto = "model.kind = auto, data.source = declared", Trees = "model.kind = trees, data.source = declared";

    private static readonly (string Path, SettingEntry Entry)[] Protecting =
        [.. TabularSettings.Reader.RunReference.Settings.Where(setting => setting.Entry.Protection is not null)];

    private readonly SettingTrials _trials = new();

    public void Dispose() => _trials.Dispose();

    [Fact]
    public void These_settings_and_sections_are_declared_to_protect()
    {
        string[] expected =
        [
            "project", "run.sites", "privacy", "person-privacy", "training.example-privacy", "aggregation.encryption",
            "data.cell-min",
            "data.set", "data.columns", "data.ignored", "data.where", "data.csv.ignored", "data.csv.group", "data.sql.ignored",
            "data.sql.group", "data.idx.classes", "data.pictures.classes", "model.trees.min-rows", "trainer.sandbox.wrapper",
            "trainer.sandbox.installed-code", "trainer.sandbox.processes-max", "trainer.sandbox.disk-max",
        ];

        Assert.Equal(
            TabularSettings.Reader.RunReference.Settings.Select(setting => setting.Path)
                .Where(path => expected.Any(name => $"{path}.".StartsWith($"{name}.", StringComparison.Ordinal))),
            Protecting.Select(setting => setting.Path));
    }

    [Theory]
    [InlineData("Run")]
    [InlineData("Seed")]
    [InlineData("Start")]
    [InlineData("Node")]
    public void No_such_setting_gets_only_a_warning_where_it_has_something_to_protect(string name)
    {
        SettingPlace place = Enum.Parse<SettingPlace>(name);
        (string Trial, IneffectiveSetting Found)[] ineffective =
        [
            .. from context in (string[])["", Declared, Script, Auto]
               from setting in Protecting
               where setting.Entry.Protection!.Holds(_trials.Use(place, context))
               let line = SettingTrials.ValuesOf(setting.Path, setting.Entry).Last()
               from found in _trials.Read(place, context, line)?.Warnings ?? []
               where found.Path == setting.Path && found.Problem.StartsWith("has no effect", StringComparison.Ordinal)
               select ($"{line} in \"{context}\"", found),
        ];

        Assert.NotEmpty(ineffective);
        Assert.Empty(ineffective.Where(each => !each.Found.Protects).Select(each => each.Trial));
    }

    [Theory]
    [InlineData("Start", Declared, "run.sites = [a, b]", "run.sites")]
    [InlineData("Start", Declared, "data.csv.group = patient", "data.csv.group")]
    [InlineData("Start", Declared, "data.pictures.classes = [cat, dog]", "data.pictures.classes")]
    [InlineData("Start", Declared, "privacy.noise-multiplier = 2", "privacy.noise-multiplier")]
    [InlineData("Start", Auto, "model.trees.min-rows = 50", "model.trees.min-rows")]
    [InlineData("Seed", Declared, "project = heart", "project")]
    [InlineData("Run", Script, "trainer.sandbox.processes-max = 4", "trainer.sandbox.processes-max")]
    [InlineData("Node", "", "aggregation.encryption = secagg", "aggregation.encryption")]
    [InlineData("Start", Trees, "run.sites = [a, b], model.trees.min-rows = 50", null)]
    [InlineData("Start", Declared, "privacy { mechanism = none, epsilon = 1 }, training.epochs = 2", null)]
    [InlineData("Start", Declared, "model.trees.min-rows = 50", null)]
    [InlineData("Seed", Declared, "project = none", null)]
    [InlineData("Region", Declared, "run.sites = [a, b]", null)]
    public void The_file_loads_and_its_run_is_refused_by_that_setting(string place, string context, string line, string? path)
    {
        SettingTrials.Reading reading = _trials.Read(Enum.Parse<SettingPlace>(place), context, line)!;

        Exception? refusal = Record.Exception(() => IneffectiveSetting.RequireProtections(reading.Warnings));

        Assert.Equal(path, ((HoconException?)refusal)?.Path);
    }
}
