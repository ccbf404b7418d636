using System.Text.Json.Nodes;

namespace FedActors.Sites.Ledgers;

/// <summary>What a site has disclosed of one data set's columns. The keys are normalised names.</summary>
internal sealed class PublishedSet
{
    public string? Label { get; set; }

    public Dictionary<string, HashSet<string>> Values { get; set; } = [];

    public Dictionary<string, PublicUse> Uses { get; set; } = [];

    /// <summary>The columns of which the site has withheld values.</summary>
    public HashSet<string> Lists { get; set; } = [];

    public PublicColumn Find(string column)
    {
        string key = Wording.Key(column);
        return new([.. Values.GetValueOrDefault(key) ?? []], Uses.GetValueOrDefault(key)) { IsList = Lists.Contains(key) };
    }

    /// <summary>Takes a table's description, an offer of new words or a catalogue's entry, as any release logs it.</summary>
    /// <param name="isOfRun">False for a catalogue, which also lists columns that no run may use.</param>
    public void Add(JsonObject sent, bool isOfRun)
    {
        string? label = $"{sent["label"]}" is not ("" or DataRequest.NoLabel) and var named ? named : null;
        Add(label, ListTexts(sent["classes"]), isList: sent["withholdsClasses"] is not null);

        // A label without any public class has failed its run.
        bool hasFailed = sent["withholdsClasses"] is not null && ListTexts(sent["classes"]) is [];
        Label = hasFailed ? Label : label ?? Label;
        foreach (JsonObject word in ListObjects(sent["newWords"]))
        {
            Add(word["column"]?.ToString() ?? Label, [$"{word["word"]}"], isList: false);
        }

        foreach (JsonObject column in ListObjects(sent["columns"]))
        {
            string name = $"{column["name"]}";

            // A later comparison may still release the values of a short list.
            bool isList = column["needsAllowance"] is not null && column["hasOwnValues"] is null;
            Add(name, ListTexts(column["words"] ?? column["levels"]), isList);
            if (isOfRun)
            {
                Uses[Wording.Key(name)] = FindUse(column);
            }
        }
    }

    private static IEnumerable<JsonObject> ListObjects(JsonNode? list) => (list as JsonArray)?.OfType<JsonObject>() ?? [];

    private static string[] ListTexts(JsonNode? list) => [.. (list as JsonArray)?.Select(word => $"{word}") ?? []];

    private static PublicUse FindUse(JsonObject column) => column switch
    {
        _ when column["passedOver"] is not null || column["isText"] is not null => PublicUse.None,
        _ when column["words"] is null => PublicUse.Numbers,
        _ => ListTexts(column["words"]) is [] ? PublicUse.None : PublicUse.Levels,
    };

    private void Add(string? column, string[] values, bool isList)
    {
        if (column is null)
        {
            return;
        }

        if (isList)
        {
            Lists.Add(Wording.Key(column));
        }

        Values.TryAdd(Wording.Key(column), []);
        Values[Wording.Key(column)].UnionWith(values);
    }
}
