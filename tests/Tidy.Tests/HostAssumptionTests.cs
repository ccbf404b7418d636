using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mono.Cecil;

namespace Tidy.Tests;

/// <summary>The libraries run in other people's programs, so they may not depend on a culture or on JSON's defaults.</summary>
public sealed class HostAssumptionTests : IDisposable
{
    private readonly DefaultAssemblyResolver _resolver = new();

    public void Dispose() => _resolver.Dispose();

    [Fact]
    public void No_source_project_depends_on_the_culture() =>
        SourceTree.RequireNone("See decision 55.", CultureCalls.Find(ReadProductTypes()));

    [Fact]
    public void No_source_project_needs_the_default_reflection_of_JSON() =>
        SourceTree.RequireNone("See decision 55.", ReflectionJsonCalls.Find(ReadProductTypes()));

    [Fact]
    public void Each_line_of_the_wrong_sample_is_found_and_none_of_the_right_one()
    {
        using ModuleDefinition module = Read(typeof(Wrong).Assembly.Location);
        TypeDefinition[] Select(Type sample) => [.. module.GetTypes().Where(type => type.FullName.Contains($"/{sample.Name}"))];
        IEnumerable<Finding> Check(TypeDefinition[] types) => CultureCalls.Find(types).Concat(ReflectionJsonCalls.Find(types));

        IEnumerable<int> marked = SourceTree.Read("tests/Tidy.Tests/HostAssumptionTests.cs").Split('\n').Index()
            .Where(line => line.Item.EndsWith("// found")).Select(line => line.Index + 1);
        Assert.Equal(marked, Check(Select(typeof(Wrong))).Select(finding => finding.Line).Distinct().Order());
        Assert.Empty(Check(Select(typeof(Right))));
    }

    private IEnumerable<TypeDefinition> ReadProductTypes()
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        string[] files = [.. ProjectArrows.Files.Values.Select(Path.GetFileNameWithoutExtension)
            .Select(project => Path.Combine(SourceTree.Root, "artifacts", "obj", project!, configuration, $"{project}.dll"))];
        Assert.SkipUnless(files.All(File.Exists), "Not all source projects are built; ./fedactors test --all builds everything.");
        Array.ForEach(files, file => _resolver.AddSearchDirectory(Path.GetDirectoryName(file)));
        return files.SelectMany(file => Read(file).GetTypes());
    }

    private ModuleDefinition Read(string file) =>
        ModuleDefinition.ReadModule(file, new ReaderParameters { ReadSymbols = true, InMemory = true, AssemblyResolver = _resolver });

    private sealed record Dose(double Milligrams);

    private static class Wrong
    {
        private static readonly JsonSerializerOptions Plain = new();

        public static void Use(double number, int whole, string text, string[] words, List<object?> results)
        {
            results.Add($"{number}"); // found
            results.Add("dose " + whole); // found
            results.Add(number.ToString("R", null)); // found
            results.Add(double.Parse(text)); // found
            results.Add(double.TryParse(text, NumberStyles.Float, provider: null, out _)); // found
            results.Add(DateTime.UnixEpoch.ToString("yyyy")); // found
            results.Add(string.Join(", ", new List<double>())); // found
            results.Add(new StringBuilder().Append(number)); // found
            results.Add(new StringBuilder().Append($"{number}")); // found
            results.Add(string.Create(CultureInfo.InvariantCulture, $"{new Dose(number)}")); // found
            results.Add(text.ToUpper()); // found
            results.Add(text.StartsWith(words[0])); // found
            results.Add(text.Normalize()); // found
            results.Add(words.Order()); // found
            results.Add(words.MinBy(word => (word.Length, word))); // found
            results.Add(words.Order(StringComparer.InvariantCulture)); // found
            results.Add(new SortedSet<string>()); // found
            results.Add(JsonSerializer.Serialize(number)); // found
            results.Add(JsonSerializer.Serialize(number, Plain)); // found
            results.Add(JsonValue.Create(words)); // found
        }
    }

    private static class Right
    {
        public static object?[] Use(double number, string text, string[] words) =>
        [
            number.ToString("R", CultureInfo.InvariantCulture), double.TryParse(text, CultureInfo.InvariantCulture, out _),
            string.Join(", ", words), new StringBuilder().Append(' ', 2), text.ToUpperInvariant(), text.StartsWith('a'),
            words.Order(StringComparer.Ordinal), words.Max(word => word.Length), JsonValue.Create(text),
        ];
    }
}
