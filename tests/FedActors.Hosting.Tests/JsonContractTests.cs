using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Hosting.Tests;

/// <summary>Checks the JSON contexts of all libraries, so that a value that is rarely absent cannot make a store unreadable.</summary>
public sealed class JsonContractTests
{
    [Fact]
    public void No_context_omits_a_null_that_its_reader_requires()
    {
        JsonTypeInfo[] types = [.. ListContexts().SelectMany(ListTypes)];

        Assert.Contains(types, each => each.Type.Name == "LayerFit");
        string[] unreadable =
        [
            .. types.SelectMany(type => type.Properties).Where(property => property.IsRequired && OmitsNull(property))
                .Select(property => $"{property.DeclaringType.Name}.{property.Name}").Distinct(),
        ];
        Assert.True(unreadable is [], $"Give these a default of null: {string.Join(", ", unreadable)}");
    }

    private static IEnumerable<JsonSerializerContext> ListContexts() =>
        Directory.GetFiles(AppContext.BaseDirectory, "FedActors.*.dll").Where(file => !file.Contains(".Tests.", StringComparison.Ordinal))
            .SelectMany(file => Assembly.Load(Path.GetFileNameWithoutExtension(file)).GetTypes())
            .Where(type => type.IsSubclassOf(typeof(JsonSerializerContext)))
            .Select(type => (JsonSerializerContext)type.GetProperty("Default")!.GetValue(null)!);

    // The generator gives a context one property for each type that it covers.
    private static IEnumerable<JsonTypeInfo> ListTypes(JsonSerializerContext context) =>
        context.GetType().GetProperties().Where(property => property.PropertyType.IsSubclassOf(typeof(JsonTypeInfo)))
            .Select(property => (JsonTypeInfo)property.GetValue(context)!);

    private static bool OmitsNull(JsonPropertyInfo property)
    {
        JsonIgnoreCondition? stated = property.AttributeProvider?.GetCustomAttributes(typeof(JsonIgnoreAttribute), inherit: true)
            .Cast<JsonIgnoreAttribute>().FirstOrDefault()?.Condition;
        bool isOmitted = (stated ?? property.Options.DefaultIgnoreCondition)
            is JsonIgnoreCondition.WhenWritingNull or JsonIgnoreCondition.WhenWritingDefault;
        return isOmitted && property.IsGetNullable;
    }
}
