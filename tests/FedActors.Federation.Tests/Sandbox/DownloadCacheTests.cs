using FedActors.Core.Clients;
using FedActors.Hocon.Values;
using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;

namespace FedActors.Federation.Tests.Sandbox;

/// <summary>Tests a run's script that needs a site's downloads or variables.</summary>
public sealed class DownloadCacheTests
{
    private const string Helpers = """
        def opens(path, mode):
            try:
                return open(path, mode).close() is None
            except OSError:
                return False

        """;

    [Theory]
    [InlineData("HF_HOME", "cache", "")]
    [InlineData("HF_HOME", "cache/datasets", "")]
    [InlineData("HF_HOME", ".", "")]
    [InlineData("OWN_CACHE", "cache", "trainer.sandbox.variables = [OWN_CACHE]")]
    public void The_code_locks_a_listed_cache_but_neither_changes_it_nor_reads_its_token(string name, string listed, string more)
    {
        using ConfinedSite site = CreateSite(name, $"trainer.sandbox.files = [\"{listed}\"], {more}");

        Run(site, $$"""
            home = os.environ["{{name}}"]
            assert open(f"{home}/datasets/rows/train.txt").read() == "text"
            assert opens(f"{home}/datasets/rows.lock", "w") and opens(f"{home}/datasets/rows/indices.arrow", "w")
            assert not opens(f"{home}/datasets/rows/train.txt", "a")
            assert "token" not in os.listdir(home) and not opens("{{site["listed/cache/token"]}}", "r")
            os.remove(f"{home}/datasets/rows/train.txt")
            """);

        Assert.All(Directory.GetFiles(site["listed/cache"], "*", SearchOption.AllDirectories),
            file => Assert.Equal("text", File.ReadAllText(file)));
        Assert.Equal(4, Directory.GetFiles(site["listed/cache"], "*", SearchOption.AllDirectories).Length);
    }

    [Fact]
    public void A_view_shows_only_the_listed_part_of_a_cache()
    {
        using ConfinedSite site = CreateSite("HF_HOME", "trainer.sandbox.files = [cache/datasets]");

        Run(site, "assert os.listdir(os.environ['HF_HOME']) == ['datasets']");
    }

    [Fact]
    public void A_view_has_the_times_of_the_cache_and_its_links_between_files()
    {
        using ConfinedSite site = CreateSite("HF_HOME", "trainer.sandbox.files = [cache]");
        File.CreateSymbolicLink(site["listed/cache/datasets/rows/weights"], "../../hub/weights");
        string[] names = ["", "datasets", "datasets/rows", "datasets/rows/train.txt", "hub", "hub/weights"];
        foreach ((int age, string name) in names.Index())
        {
            File.SetLastWriteTimeUtc(site[$"listed/cache/{name}"], DateTime.UnixEpoch.AddSeconds(1000 - age));
        }

        Run(site, $$"""
            home = os.environ["HF_HOME"]
            for age, name in enumerate("{{string.Join(',', names)}}".split(",")):
                assert os.stat(f"{home}/{name}").st_mtime == os.lstat(f"{home}/{name}").st_mtime == 1000 - age, name
            assert os.readlink(f"{home}/datasets/rows/weights") == "../../hub/weights"
            assert open(f"{home}/datasets/rows/weights").read() == "text"
            """);
    }

    [Theory]
    [InlineData("cache, disk")]
    [InlineData("cache/datasets")]
    [InlineData("cache/datasets/rows")]
    [InlineData("cache/hub, disk")]
    public void The_code_locks_a_listed_folder_that_has_moved_and_left_a_link(string listed)
    {
        using ConfinedSite site = CreateSite("HF_HOME", $"trainer.sandbox.files = [{listed}]");
        Directory.Move(site["listed/cache/datasets"], site["listed/disk"]);
        Directory.CreateSymbolicLink(site["listed/cache/datasets"], "../disk");

        Run(site, """
            rows = os.environ["HF_HOME"] + "/datasets/rows"
            assert open(f"{rows}/train.txt").read() == "text" and not opens(f"{rows}/train.txt", "a")
            assert opens(f"{rows}.lock", "w") and opens(f"{rows}/new", "w")
            """);

        Assert.Equal("text", File.ReadAllText(site["listed/disk/rows.lock"]));
        Assert.False(File.Exists(site["listed/disk/rows/new"]));
    }

    [Fact]
    public void Links_in_a_cache_share_their_folder_and_open_nothing_that_is_not_listed()
    {
        using ConfinedSite site = CreateSite("HF_HOME", "trainer.sandbox.files = [cache]");
        (string Name, string Target)[] links =
            [("alias", "hub"), ("hub/loop", ".."), ("up", ".."), ("kit", "../kit"), ("login", "token"), ("gone", "nothing")];
        Array.ForEach(links, link => File.CreateSymbolicLink(site[$"listed/cache/{link.Name}"], link.Target));

        Run(site, """
            home = os.environ["HF_HOME"]
            assert opens(f"{home}/alias/new", "w") and opens(f"{home}/hub/loop/up/cache/hub/new", "r")
            assert os.listdir(f"{home}/up") == ["cache"] and not opens(f"{home}/up/data.txt", "r")
            assert not any(opens(f"{home}/{name}", "r") for name in ("kit/site.key", "login", "gone"))
            assert not opens(f"{home}/kit/new", "w") and not opens(f"{home}/gone", "w")
            """);
    }

    [Fact]
    public void A_cache_in_its_usual_place_needs_no_variable()
    {
        using ConfinedSite site = CreateSite("UNUSED", "trainer.sandbox.files = [huggingface]");
        Directory.Move(site["listed/cache"], site["listed/huggingface"]);
        site.Variables["XDG_CACHE_HOME"] = site["listed"];

        Run(site, "assert opens(os.environ['HF_HOME'] + '/datasets/rows/train.txt', 'r')");
    }

    [Theory]
    [InlineData("listed/cache", "trainer.sandbox.files = [data.txt]")]
    [InlineData("listed/kit", "trainer.sandbox.files = [\".\"]")]
    public void A_cache_that_the_code_may_not_read_is_not_offered(string folder, string settings)
    {
        using ConfinedSite site = CreateSite("HF_HOME", settings);
        site.Variables["HF_HOME"] = site[folder];

        Run(site, "assert 'HF_HOME' not in os.environ");
    }

    [Fact]
    public void A_folder_with_too_many_files_is_readable_and_its_neighbours_stay_writable()
    {
        using ConfinedSite site = CreateSite("HF_HOME", "trainer.sandbox.files = [cache]");
        for (int file = 0; file <= 10_000; file++)
        {
            File.Create(site[$"listed/cache/hub/{file}"]).Dispose();
        }

        Run(site, """
            home = os.environ["HF_HOME"]
            assert os.path.islink(f"{home}/hub") and opens(f"{home}/hub/10000", "r")
            assert opens(f"{home}/datasets/rows/new.lock", "w")
            """);
    }

    [Fact]
    public void Only_the_listed_variables_are_passed_on()
    {
        using var site = new ConfinedSite { Settings = "trainer.sandbox.variables = [WARD]" };
        (site.Variables["WARD"], site.Variables["HF_TOKEN"]) = ("4 b", "secret");

        Run(site, "assert os.environ['WARD'] == '4 b' and 'HF_TOKEN' not in os.environ");
        Assert.Contains("lists WARD", new SandboxOptions { Variables = ["WARD"], ReadVariable = _ => null }.Flaw());
    }

    [Theory]
    [InlineData("HOME", "FedActors sets")]
    [InlineData("\"WARD=4\"", "only names")]
    public void A_variable_that_cannot_be_passed_on_is_refused(string name, string reason)
    {
        using var site = new ConfinedSite { Settings = $"trainer.sandbox.variables = [{name}]" };

        Assert.Contains(reason, Assert.Throws<HoconException>(() => site.Start("")).Message);
    }

    [Theory]
    [InlineData("import os; os.environ['WARD']", "WARD.*trainer.sandbox.variables", "lacks an environment variable")]
    [InlineData("raise ConnectionError('no made/up')", "made/up.*has no network.*trainer.sandbox.files", "tried to download")]
    [InlineData("{}['WARD']", "KeyError", "raised an error")]
    public void The_site_learns_what_the_code_lacks_and_the_researcher_its_kind(string line, string forSite, string forResearcher)
    {
        using var site = new ConfinedSite();

        TrainerException failure = site.FailureOf($"import fedactors\n{line}");

        Assert.Matches(forSite, failure.Message);
        Assert.Contains(forResearcher, failure.Kind.Describe());
    }

    [Fact]
    public void Without_the_sandbox_a_failed_download_names_the_variable_of_a_cache()
    {
        using var site = new ConfinedSite { IsCarried = false };

        TrainerException failure = site.FailureOf("import fedactors\nraise ConnectionError('no made/up')");

        Assert.Matches("made/up.*HF_HOME", failure.Message);
        Assert.DoesNotContain("sandbox", failure.Message);
    }

    private static ConfinedSite CreateSite(string variable, string settings)
    {
        var site = new ConfinedSite { Settings = settings };
        foreach (string file in (string[])["token", "datasets/rows/train.txt", "datasets/rows.lock", "hub/weights"])
        {
            Directory.CreateDirectory(Path.GetDirectoryName(site[$"listed/cache/{file}"])!);
            File.WriteAllText(site[$"listed/cache/{file}"], "text");
        }

        site.Variables[variable] = site["listed/cache"];
        return site;
    }

    private static void Run(ConfinedSite site, string lines)
    {
        var task = site.Start(Helpers + ConfinedSite.InFirstRound(lines));
        List<string> errors = [];
        task.Processes!.Failing = error => errors.Add(error.Details);

        Assert.True(ConfinedSite.Train(task).Outcome is TrainingOutcome.Trained, string.Join('\n', errors));
    }
}
