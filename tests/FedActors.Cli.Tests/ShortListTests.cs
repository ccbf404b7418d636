using FedActors.Cli.Commands;
using FedActors.Cli.Joining;
using FedActors.Configuration;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;

namespace FedActors.Cli.Tests;

/// <summary>Each site has four logins of its own, two wards that all share, and a third ward of its own.</summary>
public sealed class ShortListTests : IDisposable
{
    private const string Trees = "--label ill --model trees --set model.trees.count=2", Files = "a=a.csv b=b.csv c=c.csv";

    private static readonly string[] Sites = ["a", "b", "c"];

    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(Trees)]
    [InlineData("--label ill --model softmax --set run.rounds=2")]
    public void Sites_whose_files_init_has_not_read_name_only_shared_values(string options)
    {
        Write(isPredictive: false);
        Run($"init --to study a b c {options}");
        Array.ForEach(Sites, site => File.Copy(_directory[$"{site}.csv"], _directory[$"study/kits/{site}/data.csv"]));

        string results = Rehearse();

        Assert.Contains("cardiology", results);
        Assert.DoesNotMatch("user[abc]|annex[abc]", results);
    }

    [Fact]
    public void Init_withholds_a_short_roster_and_keeps_the_wards_that_it_shows()
    {
        Write(isPredictive: false);

        string printed = Run($"init --to study {Files} {Trees}");
        string results = Rehearse();

        Assert.Matches("(?s)names public:.*annexa.*are withheld.*login: 12 frequent values", printed);
        Assert.Contains("annexa", results);
        Assert.DoesNotMatch("user[abc]", results);
    }

    [Fact]
    public void Without_a_terminal_init_stops_if_a_roster_predicts_the_label_and_names_both_answers()
    {
        Write(isPredictive: true);

        CliOutcome init = CliProcess.Run(_directory.Path, $"init --to study {Files} {Trees}".Split(' '));

        Assert.Equal(3, init.Code);
        Assert.Matches("(?s)data.csv.categorical\\+=\"login\".*data.ignored\\+=\"login\"", init.Errors);
        string allowed = Run($"init --to study {Files} {Trees} --set data.csv.categorical+=login");
        Assert.Matches("names public:\n(  .*\n)*  login: useraa", allowed);
    }

    [Theory]
    [InlineData("", "yes\nno\n", "login")]
    [InlineData("", "\nyes\n", "ward")]
    [InlineData("data.label = ill", "yes\nyes\n", "login")]
    [InlineData("", null, "")]
    public void Join_shows_every_value_and_allows_only_what_the_steward_confirms(string label, string? typed, string allowed)
    {
        Write(isPredictive: true);
        string text = $"node.seeds = [\"https://localhost:7443\"]\ndata {{ source = csv, csv.file = \"../a.csv\" }}\n{label}";
        ConfigSection stated = ConfigurationLoader.Parse(text, "--set", []);
        Directory.CreateDirectory(_directory["kit"]);
        File.WriteAllText(_directory["kit/node.conf"], text);

        JoinedTable table = JoinedTable.Inspect(TabularSettings.Reader.ReadNode(stated), stated, _directory["kit"]);
        table.AskForAllowances(_directory["kit/node.conf"], new(typed is null ? null : new StringReader(typed), TextWriter.Null));

        Assert.Contains("  login: useraa, userab, userac, userad", table.Lines);
        Assert.Contains("  ward: annexa, cardiology, surgery", table.Lines);
        Assert.Equal(
            allowed, string.Join(' ', ConfigurationLoader.Load(_directory["kit/node.conf"], []).Strings("data.csv.categorical")));
    }

    private void Write(bool isPredictive)
    {
        foreach (string site in Sites)
        {
            var random = new Random(site[0]);
            string[] wards = ["cardiology", "surgery", $"annex{site}"];
            string Draw(int row)
            {
                int nurse = random.Next(4);
                bool isIll = random.Next(10) < (isPredictive && nurse < 2 ? 9 : 2);
                return $"user{site}{(char)('a' + nurse)},{wards[random.Next(3)]},{random.Next(20, 90)},{(isIll ? "yes" : "no")}";
            }

            File.WriteAllLines(_directory[$"{site}.csv"], Enumerable.Range(0, 400).Select(Draw).Prepend("login,ward,age,ill"));
        }
    }

    /// <summary>Returns the text of all files of the result.</summary>
    private string Rehearse()
    {
        Run("simulate study --out out");
        return string.Concat(Directory.GetFiles(_directory["out"], "*", SearchOption.AllDirectories).Select(File.ReadAllText));
    }

    private string Run(string command)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome.Output + outcome.Errors;
    }
}
