using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Tabular;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>
/// Checks the files that are generated from the setting declarations. FEDACTORS_WRITE_SETTINGS=1 regenerates them.
/// </summary>
public sealed class SettingFilesTests
{
    private static readonly SettingFile[] References =
    [
        TabularSettings.Reader.RunReference.ForUsers(), ReferenceConfiguration.Seed.ForUsers(),
        TabularSettings.Reader.NodeReference.ForUsers(), ScenarioSettings.Reference.ForUsers(),
    ];

    public static TheoryData<string, string> Files { get; } =
        new([.. References.Select(file => ($"hocon/{file.Name}", file.Text)),
            ("docs/reference/settings.md", SettingPage.Of(References)),
            ("docs/reference/combinations.md", CombinationPage.Text)]);

    public static TheoryData<string, string> Settings { get; } = new(References.SelectMany(file => file.Entries).SelectMany(entry => SettingsOf(entry, "")));

    [Theory]
    [MemberData(nameof(Files))]
    public void File_is_what_the_declarations_give(string file, string text)
    {
        string path = Path.Combine(TestWorld.Root, file);
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_SETTINGS") is not null)
        {
            File.WriteAllText(path, text);
        }

        Assert.Equal(text, File.ReadAllText(path));
    }

    [Theory]
    [MemberData(nameof(Settings))]
    public void Setting_has_a_sentence(string setting, string sentence) => Assert.True(sentence.EndsWith('.') || sentence.Contains('\n'), $"{setting}: \"{sentence}\"");

    [Fact]
    public void Every_common_setting_is_declared_and_is_listed_once()
    {
        string[] listed = [.. CommonSettings.ByTask.SelectMany(group => group.Paths)];

        Assert.Empty(listed.Except(References.SelectMany(file => file.Settings).Select(setting => setting.Path)));
        Assert.Distinct(listed);
    }

    private static IEnumerable<(string Setting, string Sentence)> SettingsOf(SettingEntry entry, string path) =>
        [.. entry.IsSection ? [] : new[] { (path + entry.Name, entry.Sentence) }, .. entry.Inner.SelectMany(inner => SettingsOf(inner, $"{path}{entry.Name}."))];
}
