using System.Text.Json;
using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Hocon.Values;
using FedActors.Reports.Summaries;
using FedActors.Seed.Operations;
using FedActors.Seed.Registration;
using FedActors.Storage;
using FedActors.Storage.Opening;

namespace FedActors.Seed.Tests.Operations;

/// <summary>A seed node reads a submitted run from its text alone.</summary>
public sealed class SubmittedRunTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly FederationStore _store;

    public SubmittedRunTests()
    {
        _store = StoreFactory.Open(new StoreAddress.Sqlite(_directory["store"]), new StoreOptions());
        Directory.CreateDirectory(_directory["present"]);
        File.WriteAllText(_directory["present/named.conf"], "description = secret");
    }

    public void Dispose()
    {
        _store.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("data.source = declared")]
    [InlineData("data.source = declared, data.label = y, model.kind = trees")]
    [InlineData("analysis.kind = describe")]
    [InlineData("data.source = none, model.kind = flower")]
    [InlineData("data.source = none, model.kind = nvflare")]
    [InlineData("data.source = declared, model.kind = module")]
    [InlineData("data { source = csv, csv { file = a.csv, label = y } }")]
    [InlineData("data { source = sql, sql { driver = sqlite, query = q, label = y } }")]
    [InlineData("data.source = idx")]
    [InlineData("data.source = pictures")]
    [InlineData("data.source = text")]
    public void No_setting_opens_a_path_or_reveals_whether_it_exists(string run)
    {
        using var opened = new OpenedFiles(_directory["present"]);
        string[] settings = [.. TabularSettings.Reader.RunReference.Settings
            .Where(each => !each.Entry.Type.StartsWith("number", StringComparison.Ordinal)
                && each.Entry.Type.Split(' ', ',').Intersect(["text", "texts", "file", "directory"]).Any())
            .SelectMany(each => (string[])["/named.conf", ""], (each, file) =>
                each.Entry.Type.Contains("list", StringComparison.Ordinal)
                ? $"{each.Path} = [\"PLACE{file}\"]" : $"{each.Path} = \"PLACE{file}\"")];
        Assert.Superset(
            new HashSet<string> { "strategy.assembly", "analysis-assembly", "model.from", "model.script", "data.csv.files" },
            settings.Select(setting => setting.Split(' ')[0]).ToHashSet());

        foreach (string setting in settings)
        {
            string present = AnswerAt("present", $"{run}\n{setting}");
            Assert.False(opened.Any(), $"{setting} was opened");
            Assert.Equal(AnswerAt("missing", $"{run}\n{setting}"), present);
        }
    }

    [Fact]
    public void The_watch_sees_a_local_configuration_open_its_file()
    {
        using var opened = new OpenedFiles(_directory["present"]);
        Assert.Throws<MalformedInputException>(() => TabularSettings.Reader.ReadAlone(
            ConfigurationLoader.Parse($"model.from = \"{_directory["present/named.conf"]}\"", "run.conf", [])));
        Assert.True(opened.Any());
    }

    [Theory]
    [InlineData("include \"PLACE/named.conf\"", "cannot include files")]
    [InlineData("include required(file(\"PLACE/named\"))", "cannot include files")]
    [InlineData("model.settings { include \"named.conf\" }", "cannot include files")]
    [InlineData("description = ${PATH}", "PATH")]
    [InlineData("strategy.assembly = \"PLACE/named.conf\"", "set it in the file of every seed node")]
    [InlineData("analysis-assembly = \"PLACE/named.conf\"", "set it in the file of every seed node")]
    [InlineData("model.from = \"PLACE/named.conf\"", "`fedactors start`, which uploads the file")]
    [InlineData("model.whole = 0123", "only seed nodes write this setting")]
    [InlineData("model.script = \"a\\u0000b\"", "null character")]
    public void What_needs_more_than_the_text_is_refused_with_the_fix(string setting, string refusal)
    {
        using var opened = new OpenedFiles(_directory["present"]);
        string answer = AnswerAt("present", $"data.source = declared\n{setting}");

        Assert.StartsWith("refused", answer, StringComparison.Ordinal);
        Assert.Contains(refusal, answer, StringComparison.Ordinal);
        Assert.False(opened.Any());
    }

    [Fact]
    public void Neither_the_environment_nor_the_working_folder_enters_the_run()
    {
        FederationOptions run = Check("data.source = declared, description = ${?PATH}, export.tensorboard = here");
        Assert.Equal(("", "here"), (run.Description, run.Export.TensorBoard));
    }

    [Theory]
    [InlineData("a = 1\ninclude \"PLACE/named.conf\"\nb")]
    [InlineData("a = 1, strategy.assembly = \"PLACE/named.conf\", model.settings.b")]
    public void A_key_of_the_scripts_settings_stays_text_when_the_run_is_written_out(string key)
    {
        using var opened = new OpenedFiles(_directory["present"]);
        string quoted = JsonSerializer.Serialize(key.Replace("PLACE", _directory["present"], StringComparison.Ordinal));
        FederationOptions run = Check($"data.source = declared, model.settings {{ {quoted} = 1 }}");

        Assert.Equal(run.Model.Settings, TabularSettings.Reader.ReadText(ChangedSettings.AsText(run), "audit").Model.Settings);
        Assert.False(opened.Any());
    }

    [Fact]
    public void A_stored_run_loads_an_assembly_only_if_it_came_from_a_hosts_own_file()
    {
        string settings = $"strategy.assembly = \"{_directory["present/named.conf"]}\"";
        string Refusal(string text) => Assert.Throws<HoconException>(() => TabularSettings.Reader.ReadStored(text, "store")).Problem;

        Assert.Contains("cannot be loaded as an assembly", Refusal(settings), StringComparison.Ordinal);
        Assert.Contains("only from its own configuration", Refusal($"{settings}, run.started-by = anna"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("python", "run.rounds = 7", false)]
    [InlineData("python", "model.settings.width = 8", true)]
    [InlineData("python", "model.script = better.py", true)]
    [InlineData("flower", "", false)]
    [InlineData("flower", "run.rounds = 7", true)]
    public void The_next_run_reuses_code_only_with_the_settings_for_which_it_was_prepared(string kind, string edit, bool differs)
    {
        FederationOptions present = TabularSettings.Reader.ReadText($$"""
            data.source = none, model { kind = {{kind}}, script = a.toml, settings { width = 4, depth.max = 2.0 } }
            model.named-code { name = a.toml, archive = absent, required = true }
            """, "the run");

        Assert.Contains(differs ? "were prepared for" : "has this code",
            Assert.Throws<MalformedInputException>(() => Check(NextRun.Settings(present, _ => false) + edit)).Message);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("privacy.noise-multiplier = 7", true)]
    public void The_next_run_states_its_noise_only_if_it_does_not_follow_from_the_budget(string noise, bool isStated)
    {
        FederationOptions present = TabularSettings.Reader.ReadText($$"""
            data { source = blobs, centres = 30 }, run { rounds = 20, cohort = 10 }
            privacy { mechanism = central, epsilon = 3 }
            {{noise}}
            """, "the run");

        string next = NextRun.Settings(present, _ => false);

        Assert.Equal(isStated, next.Contains("noise-multiplier", StringComparison.Ordinal));
        Assert.Equal(present.Run.Privacy, TabularSettings.Reader.ReadText(next, "the next run").Run.Privacy);
    }

    private FederationOptions Check(string settings) => StartedRuns.Check(TabularSettings.Reader, _store.Blobs, settings, "olga");

    /// <summary>Returns the refusal, or what the seed node would store and then read back.</summary>
    private string AnswerAt(string folder, string settings)
    {
        string answer;
        try
        {
            string stored =
                EffectiveConfiguration.Json(Check(settings.Replace("PLACE", _directory[folder], StringComparison.Ordinal)));
            answer = EffectiveConfiguration.Json(TabularSettings.Reader.ReadStored(stored, "store"));
        }
        catch (MalformedInputException error)
        {
            answer = $"refused: {error.Message}";
        }

        return answer.Replace("missing", "present", StringComparison.Ordinal);
    }
}
