using System.Text.Json.Nodes;

namespace FedActors.Sites.Records;

/// <summary>
/// Recalls the values that a site has disclosed, which stay in use without an allowance. They are read from the site's log,
/// because every release has written them there before it sent them. Thread-safe.
/// </summary>
/// <param name="state">The node's state directory.</param>
internal sealed class PublishedValues(string state)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, DataSet> _sets = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, long> _bytesRead = [];

    /// <summary>Returns the options of a data set at this site, whose long lists need an allowance.</summary>
    /// <param name="name">Null for the default data set.</param>
    public DataOptions Guard(string? name, DataOptions data) => data.GuardLists(Open(name).Find);

    /// <summary>Returns the label of the data set's latest run that described its table, or null.</summary>
    public string? FindLabel(string? name)
    {
        using Lock.Scope turn = _gate.EnterScope();
        CatchUp();
        return Open(name).Label;
    }

    private static IEnumerable<JsonObject> ListObjects(JsonNode? list) => (list as JsonArray)?.OfType<JsonObject>() ?? [];

    private static IEnumerable<string> ListTexts(JsonNode? list) => (list as JsonArray)?.Select(word => $"{word}") ?? [];

    private static PublicUse FindUse(JsonObject column) => column switch
    {
        _ when column["passedOver"] is not null || column["isText"] is not null => PublicUse.None,
        _ when column["words"] is null => PublicUse.Numbers,
        _ => ListTexts(column["words"]).Any() ? PublicUse.Levels : PublicUse.None,
    };

    private DataSet Open(string? name)
    {
        using Lock.Scope turn = _gate.EnterScope();
        name ??= SiteRequest.DefaultDataSet;
        return _sets.GetValueOrDefault(name) ?? (_sets[name] = new DataSet(this));
    }

    private void CatchUp()
    {
        ReadNew(PublicationLog.PathIn(state), PublicationLog.Kind);
        ReadNew(SiteLog.PathIn(state), "columns");
    }

    private void ReadNew(string path, string kind)
    {
        (long length, long known) = (File.Exists(path) ? new FileInfo(path).Length : 0, _bytesRead.GetValueOrDefault(path));
        if (length == known)
        {
            return;
        }

        // Nearly all lines are about rounds, and are not worth parsing.
        string mark = $"\"kind\":\"{kind}\"";
        IEnumerable<SiteLogEntry?> entries = JsonLines.ReadFrom(path, length > known ? known : 0)
            .Where(line => line.Contains(mark, StringComparison.Ordinal))
            .Select(line => JsonLines.Parse(line, SiteJson.Default.SiteLogEntry));
        foreach (SiteLogEntry? entry in entries)
        {
            if (entry?.Values is { ValueKind: JsonValueKind.Object } values)
            {
                Open(entry.DataSet).Add(JsonObject.Create(values)!, isOfRun: kind != PublicationLog.Kind);
            }
        }

        _bytesRead[path] = length;
    }

    private sealed class DataSet(PublishedValues log)
    {
        private readonly Dictionary<string, HashSet<string>> _values = [];
        private readonly Dictionary<string, PublicUse> _uses = [];

        public string? Label { get; private set; }

        public PublicColumn Find(string column)
        {
            using Lock.Scope turn = log._gate.EnterScope();
            log.CatchUp();
            string key = Wording.Key(column);
            return new([.. _values.GetValueOrDefault(key) ?? []], _uses.GetValueOrDefault(key));
        }

        /// <summary>Takes a description of a table, an offer of new words, or an entry of the catalogue.</summary>
        public void Add(JsonObject sent, bool isOfRun)
        {
            Label = $"{sent["label"]}" is not ("" or DataRequest.NoLabel) and var label ? label : Label;
            Add(Label, ListTexts(sent["classes"]));
            foreach (JsonObject word in ListObjects(sent["newWords"]))
            {
                Add(word["column"]?.ToString() ?? Label, [$"{word["word"]}"]);
            }

            foreach (JsonObject column in ListObjects(sent["columns"]))
            {
                Add($"{column["name"]}", ListTexts(column["words"] ?? column["levels"]));
                if (isOfRun)
                {
                    _uses[Wording.Key($"{column["name"]}")] = FindUse(column);
                }
            }
        }

        private void Add(string? column, IEnumerable<string> values)
        {
            if (column is not null)
            {
                string key = Wording.Key(column);
                (_values.GetValueOrDefault(key) ?? (_values[key] = [])).UnionWith(values);
            }
        }
    }
}
