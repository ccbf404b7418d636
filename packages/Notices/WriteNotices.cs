using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>
/// Writes the copyright lines, licences and notices of the NuGet packages from which files are published. MSBuild compiles this
/// task itself, against .NET Standard 2.0.
/// </summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private static readonly Regex LegalFile =
        new Regex(@"^(licen[cs]e|copying|notice|third-?party-?notices)[^.]*(\.txt|\.md)?$", RegexOptions.IgnoreCase);

    // Many packages share a text, so each is printed once and referred to by its number.
    private readonly List<string> _texts = new List<string>();

    [Required]
    public string[] Files { get; set; }

    /// <summary>NuGet's caches, in which a package is the folder ID/VERSION.</summary>
    [Required]
    public string[] PackageFolders { get; set; }

    /// <summary>The folder with the standard text of each licence, named by its SPDX identifier.</summary>
    [Required]
    public string Licences { get; set; }

    [Required]
    public string Destination { get; set; }

    public override bool Execute()
    {
        var notices = new StringBuilder("FedActors contains the following third-party software. The numbered texts follow.\n");

        // The SDK makes each program's executable from a template that is not in a package.
        notices.Append("\n.NET application host\n  Copyright (c) .NET Foundation and Contributors\n")
            .Append(Reference("Licence MIT", Path.Combine(Licences, "MIT.txt")));
        foreach (string package in Files.SelectMany(PackageOf).Distinct().OrderBy(folder => folder, StringComparer.Ordinal))
        {
            notices.Append(Describe(package));
        }

        for (int index = 0; index < _texts.Count; index++)
        {
            notices.Append($"\n======== Text {index + 1} ========\n\n{_texts[index]}\n");
        }

        File.WriteAllText(Destination, notices.ToString());
        return !Log.HasLoggedErrors;
    }

    private IEnumerable<string> PackageOf(string file) =>
        from cache in PackageFolders.Select(folder => Path.GetFullPath(folder).TrimEnd('/', '\\') + Path.DirectorySeparatorChar)
        where file.StartsWith(cache, StringComparison.OrdinalIgnoreCase)
        let steps = file.Substring(cache.Length).Split(Path.DirectorySeparatorChar)
        select Path.Combine(cache, steps[0], steps[1]);

    private string Describe(string package)
    {
        XElement[] fields = XDocument.Load(Directory.GetFiles(package, "*.nuspec").Single()).Descendants().ToArray();
        XElement Field(string name) => fields.FirstOrDefault(field => field.Name.LocalName == name);

        string title = $"{Field("id").Value} {Field("version").Value}", licence = Field("license")?.Value ?? "";
        IEnumerable<string> files = Directory.GetFiles(package).Where(file => LegalFile.IsMatch(Path.GetFileName(file)));
        var entry = new StringBuilder($"\n{title}\n  Authors: {Field("authors").Value}\n");
        entry.Append(Field("copyright") == null ? "" : $"  {Field("copyright").Value}\n");
        if (Field("license")?.Attribute("type").Value == "file")
        {
            files = files.Union(new[] { Path.GetFullPath(Path.Combine(package, licence.Replace('\\', '/'))) });
        }
        else if (File.Exists(Path.Combine(Licences, $"{licence}.txt")))
        {
            entry.Append(Reference($"Licence {licence}", Path.Combine(Licences, $"{licence}.txt")));
        }
        else
        {
            Log.LogError(licence == "" ? $"{title} declares no licence, so it cannot be published. Use a version that does."
                : $"{title} has the licence {licence}, whose text is missing. Check that the licence permits publishing the "
                    + $"package, and save its text as {Path.Combine(Licences, licence)}.txt.");
        }

        return entry + string.Concat(
            files.OrderBy(file => file, StringComparer.Ordinal).Select(file => Reference(Path.GetFileName(file), file)));
    }

    private string Reference(string name, string file)
    {
        string text = File.ReadAllText(file).Replace("\r\n", "\n").TrimEnd();
        if (!_texts.Contains(text))
        {
            _texts.Add(text);
        }

        return $"  {name}: text {_texts.IndexOf(text) + 1}\n";
    }
}
