using System.Text.Json.Nodes;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// The values that a site has disclosed, which stay in use without an allowance. Unlike the site's log, this file is never
/// archived. Until a node has written it, the values come from the log, in which every release has recorded them. Thread-safe.
/// </summary>
/// <param name="state">The node's state directory.</param>
internal sealed class PublishedValues(string state)
{
    private const string DescriptionKind = "columns";

    private readonly Lock _gate = new();
    private readonly string _file = Path.Combine(state, "published-values.json");

    // A cached table is valid only for the same delegate.
    private readonly ConcurrentDictionary<string, Func<string, PublicColumn>> _finders = [];
    private string? _stored;

    private SortedDictionary<string, PublishedSet> Sets => field ??= Load();

    /// <summary>Opens the file for a node. The first time, it takes over what the log shows.</summary>
    public static PublishedValues Open(string state)
    {
        var values = new PublishedValues(state);
        values.Store();
        return values;
    }

    /// <summary>Returns the options of a data set at this site, whose long lists need an allowance.</summary>
    /// <param name="name">Null for the default data set.</param>
    public DataOptions Guard(string? name, DataOptions data) =>
        data.GuardLists(_finders.GetOrAdd(NameSet(name), set => column => Find(set, column)));

    /// <summary>Returns the label of the data set's latest run that described its table, or null.</summary>
    public string? FindLabel(string? name) => _gate.Read(() => Sets.GetValueOrDefault(NameSet(name))?.Label);

    /// <exception cref="IOException">Nothing was recorded, so the entry's data must not be sent.</exception>
    public void Record(SiteLogEntry entry)
    {
        if (entry.Kind != DescriptionKind)
        {
            return;
        }

        using Lock.Scope turn = _gate.EnterScope();
        Add(Sets, entry);
        Store();
    }

    private static string NameSet(string? name) => (name ?? SiteRequest.DefaultDataSet).ToLowerInvariant();

    private static void Add(SortedDictionary<string, PublishedSet> sets, SiteLogEntry? entry)
    {
        if (entry?.Values is not { ValueKind: JsonValueKind.Object } values)
        {
            return;
        }

        string name = NameSet(entry.DataSet);
        sets.TryAdd(name, new());
        sets[name].Add(JsonObject.Create(values)!, isOfRun: entry.Kind == DescriptionKind);
    }

    private PublicColumn Find(string name, string column) =>
        _gate.Read(() => Sets.GetValueOrDefault(name)?.Find(column) ?? PublicColumn.None);

    private SortedDictionary<string, PublishedSet> Load()
    {
        var sets = new SortedDictionary<string, PublishedSet>(StringComparer.Ordinal);
        _stored = File.Exists(_file) ? DurableFile.ReadAllText(_file) : null;
        if (_stored is not null && JsonLines.Parse(_stored, PublishedJson.Default.DictionaryStringPublishedSet) is { } known)
        {
            sets = new(known, StringComparer.Ordinal);
        }
        else
        {
            // Nearly all lines are about rounds, and are not worth parsing.
            IEnumerable<string> lines = JsonLines.Lines(SiteLog.PathIn(state))
                .Where(line => line.Contains($"\"kind\":\"{DescriptionKind}\"", StringComparison.Ordinal));
            lines.ToList().ForEach(line => Add(sets, JsonLines.Parse(line, SiteJson.Default.SiteLogEntry)));
        }

        // A steward's command writes the catalogue's log while the node runs.
        PublicationLog.Read(state).ToList().ForEach(entry => Add(sets, entry));
        return sets;
    }

    private void Store()
    {
        string json = JsonSerializer.Serialize(Sets.ToDictionary(), PublishedJson.Default.DictionaryStringPublishedSet);
        if (json != _stored)
        {
            DurableFile.Replace(_file, file => file.Write(Encoding.UTF8.GetBytes(json)), isDurable: Sets.Count > 0);
            _stored = json;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, Converters = [typeof(Kebab<PublicUse>)])]
[JsonSerializable(typeof(Dictionary<string, PublishedSet>))]
internal sealed partial class PublishedJson : JsonSerializerContext;
