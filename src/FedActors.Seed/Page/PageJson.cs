namespace FedActors.Seed.Page;

/// <summary>How the page's data is written.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(PageData))]
[JsonSerializable(typeof(PageReport))]
internal sealed partial class PageJson : JsonSerializerContext;
