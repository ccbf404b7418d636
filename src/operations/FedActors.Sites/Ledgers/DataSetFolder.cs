namespace FedActors.Sites.Ledgers;

/// <summary>A data set's state directory, which outlasts the data set's entry in the node's settings.</summary>
/// <param name="Node">The node's state directory.</param>
internal sealed record DataSetFolder(string Node, string Name)
{
    private const string Parent = "data-sets";

    public string State => Name == DataSetRules.DefaultName ? Node : Path.Combine(Node, Parent, Name);

    public static DataSetFolder At(string state) => new DirectoryInfo(state) is { Parent: { Name: Parent, Parent: { } node } } own
        ? new(node.FullName, own.Name)
        : new(state, DataSetRules.DefaultName);

    public static IEnumerable<DataSetFolder> ListAll(string node)
    {
        var named = new DirectoryInfo(Path.Combine(node, Parent));
        return (named.Exists ? named.GetDirectories() : []).Select(folder => folder.Name).Order(StringComparer.Ordinal)
            .Prepend(DataSetRules.DefaultName).Select(name => new DataSetFolder(node, name));
    }

    public IEnumerable<DataSetFolder> ListOthers() => ListAll(Node).Where(other => other.Name != Name);
}
