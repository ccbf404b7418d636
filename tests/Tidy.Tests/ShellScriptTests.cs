using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Searches the shell scripts for known constructs that macOS lacks. It ships bash 3.2 and BSD tools.</summary>
public sealed class ShellScriptTests
{
    private const string DebianOnly = "deploy/base-image";

    private static readonly (string Pattern, string Example)[] Unportable =
    [
        (@"\$\{\w+(\[[^]]*\])?(\^|,|@[A-Za-z])", "${1^}"),
        (@"(?<!\$)\{\w+\}[<>]", "exec {lock}>file"),
        (@"\$\{\w+\[-\d", "${words[-1]}"),
        (@"\b(declare|local|typeset) -\w*[Aglnu]", "declare -A seen"),
        (@"\b(mapfile|readarray|coproc|globstar|lastpipe|BASHPID|EPOCH[A-Z]+|wait -n)\b", "mapfile -t lines"),
        (@"&>>|\|&|;&|\[\[ (! )?-v ", "make |& tee log"),
        (@"\bdate\b.*(%N| -d )", "date +%s%N"),
        (@"\b(readlink -[fem]|sed -\w*[irz]|grep -\w*P|stat -c|touch -d|xargs -\w*[rd]|find .* -printf)\b", "readlink -f link"),
        (@"\b(realpath|nproc|tac|sha256sum|md5sum|timeout \d+)\b", "realpath ."),
    ];

    [Fact]
    public void Scripts_use_nothing_that_macOS_is_known_to_lack()
    {
        string[] scripts = [.. SourceTree.Paths().Where(path => path != DebianOnly && IsScript(path))];

        Assert.Empty(((string[])["fedactors", ".ci/run", "samples/common.sh", "samples/Banks/run"]).Except(scripts));
        SourceTree.RequireNone(
            "Scripts run with bash 3.2 and BSD tools.", scripts.SelectMany(path => Check(path, SourceTree.Read(path))));
    }

    [Fact]
    public void Each_rule_finds_its_example() => Assert.All(Unportable, rule => Assert.Single(Check("script", rule.Example)));

    private static bool IsScript(string path) => Path.GetExtension(path) == ".sh"
        || (!Path.HasExtension(path) && Regex.IsMatch(SourceTree.Read(path), @"\A#!.*sh\b"));

    private static IEnumerable<Finding> Check(string path, string text) =>
        from line in text.Split('\n').Index()
        where !line.Item.TrimStart().StartsWith('#')
        from rule in Unportable
        let found = Regex.Match(line.Item, rule.Pattern)
        where found.Success
        select new Finding(path, line.Index + 1, $"\"{found.Value}\" needs a newer bash or a GNU tool");
}
