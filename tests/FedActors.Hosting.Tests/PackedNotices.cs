using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace FedActors.Hosting.Tests;

/// <summary>Checks a package's third-party notices against its binaries and the original packages in NuGet's cache.</summary>
internal static class PackedNotices
{
    public static void RequireComplete(string package, string cache)
    {
        using ZipArchive archive = ZipFile.OpenRead(package);
        HashSet<string> uncovered = [.. archive.Entries.Select(entry => entry.Name).Where(name =>
            Path.GetExtension(name) is ".dll" or ".so" or ".dylib" or ".a"
            && !name.StartsWith("FedActors.", StringComparison.Ordinal))];
        if (uncovered.Count == 0)
        {
            return;
        }

        // FedActors.Torch has one foreign library, and the tool has dozens.
        string[] licences = uncovered.Count == 1
            ? ["Permission is hereby granted"]
            : ["Apache License", "Permission is hereby granted", "Redistributions in binary form", "without a written agreement"];
        using var reader =
            new StreamReader(Assert.Single(archive.Entries, entry => entry.Name == "THIRD-PARTY-NOTICES.txt").Open());
        string notices = reader.ReadToEnd();
        foreach (Match entry in Regex.Matches(notices.Split("\n======== ")[0], @"\n(\S+) (\d\S+)\n(  .*\n)+"))
        {
            string original = Path.Combine(cache, entry.Groups[1].Value.ToLowerInvariant(), entry.Groups[2].Value);
            uncovered.ExceptWith(
                Directory.GetFiles(original, "*", SearchOption.AllDirectories).Select(file => Path.GetFileName(file)));
            Assert.Matches(@"(?i)licen[cs]e.*: text \d+", entry.Value);
            Assert.All(
                XDocument.Load(Directory.GetFiles(original, "*.nuspec").Single()).Descendants()
                    .Where(field => field.Name.LocalName is "copyright" or "authors"),
                field => Assert.Contains(field.Value, entry.Value, StringComparison.Ordinal));
            Assert.All(
                Directory.GetFiles(original).Where(file => Regex.IsMatch(Path.GetFileName(file), "(?i)licen[cs]e|notice")),
                file => Assert.Contains(File.ReadAllText(file).ReplaceLineEndings("\n").TrimEnd(), notices));
        }

        Assert.Empty(uncovered);
        Assert.All(licences, words => Assert.Contains(words, notices, StringComparison.Ordinal));
    }
}
