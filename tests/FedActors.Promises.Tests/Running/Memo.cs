namespace FedActors.Promises.Tests.Running;

/// <summary>Keeps recent results and failures by name. It is bounded, so that a long sweep does not fill the memory.</summary>
internal sealed class Memo<T>
{
    private const int Capacity = 300;

    private readonly OrderedDictionary<string, Lazy<T>> _results = [];

    public T Get(string name, Func<T> compute)
    {
        if (_results.TryAdd(name, new Lazy<T>(compute)) && _results.Count > Capacity)
        {
            _results.RemoveAt(0);
        }

        return _results[name].Value;
    }
}
