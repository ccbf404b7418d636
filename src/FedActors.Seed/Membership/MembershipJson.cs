namespace FedActors.Seed.Membership;

/// <summary>Source-generated JSON for what the store keeps about sites.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(SiteFacts))]
[JsonSerializable(typeof(SiteCodes))]
internal sealed partial class MembershipJson : JsonSerializerContext;
