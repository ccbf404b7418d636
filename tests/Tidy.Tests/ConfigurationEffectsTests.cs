using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>
/// Seed nodes read the runs that researchers submit, so the code that reads settings reaches the machine in a few places only.
/// </summary>
public sealed partial class ConfigurationEffectsTests
{
    [Fact]
    public void Only_these_files_of_the_configuration_reach_files_the_environment_or_assemblies() => Assert.Equal(
        [
            // This opens only a StartingModel, which has a file only if a LocalFile named it.
            "Options/StartingModel.cs",

            // This makes a configuration local, and only a local configuration yields a LocalFile.
            "Reading/ConfigurationLoader.cs", "Reading/LocalFile.cs",

            // Text includes files only if its options name this reader.
            "Syntax/DiskFiles.cs",

            // This opens only a StartingModel.
            "Tabular/EarlierModels.cs",
        ],
        SourceTree.Sources.Where(file => SourceTree.ProjectOf(file.Path) is "Configuration" or "Hocon" && Effect().IsMatch(file.Text))
            .Select(file => SourceTree.InProject(file.Path)!).Order(StringComparer.Ordinal));

    [Fact]
    public void Only_the_loader_and_the_reader_of_stored_runs_make_a_configuration_local() => Assert.Equal(
        ["ConfigurationLoader.cs", "FederationReader.cs"],
        SourceTree.Sources.Where(file => Grant().IsMatch(file.Text)).Select(file => Path.GetFileName(file.Path))
            .Order(StringComparer.Ordinal));

    [GeneratedRegex(@"(?<![\w.])(File|Directory|Process|Dns|Assembly|AssemblyLoadContext|UserAssembly|TreeModelFile)\.[A-Z]\w*[.(]|\bPath\.Exists"
        + @"|\bEnvironment\.(?!ProcessorCount|NewLine)[A-Z]|\bType\.GetType"
        + @"|\bnew (FileStream|FileInfo|DirectoryInfo|StreamReader|WeightsFile|HttpClient)\(")]
    private static partial Regex Effect();

    [GeneratedRegex(@"\bIsLocal = (?!(root\.)?IsLocal\b)")]
    private static partial Regex Grant();
}
